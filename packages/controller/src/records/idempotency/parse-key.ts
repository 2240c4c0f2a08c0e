import { ShoalError } from '@shoal/common';

/** The name of the HTTP header, and of the gRPC metadata. */
export const idempotencyHeader = 'idempotency-key';

const longest = 255;
/** Without spaces, which also refuses a repeated header: its values arrive joined by ", ". */
const bare = /^(?!")[!-~]+$/;
/** A string of RFC 8941, as in the IETF's draft of the header. */
const quoted = /^"((?:[ !#-[\]-~]|\\["\\])+)"$/;

/**
 * The key in a header's value, without its quotes.
 * @throws ShoalError `idempotency-key-invalid`
 */
export function parseKey(text: string): string {
  const key = bare.test(text) ? text : quoted.exec(text)?.[1]?.replace(/\\(.)/g, '$1');
  if (key !== undefined && key.length <= longest) return key;
  throw new ShoalError(
    'idempotency-key-invalid',
    `The idempotency key must have 1 to ${longest} printable ASCII characters, with spaces only inside double quotes`,
    { hint: 'Send one key, such as a UUID.' },
  );
}
