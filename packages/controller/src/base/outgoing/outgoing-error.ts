import { messageOf, plainText } from '@shoal/common';

/** `untrusted`: the certificate's authority is unknown. `not-tls`: the server speaks plain HTTP. */
export type Failure =
  'timeout' | 'too-large' | 'redirect' | 'guard' | 'proxy' | 'untrusted' | 'not-tls' | 'connection';

/** A request got no usable answer. The message is a clause, without secrets and without the address's path. */
export class OutgoingError extends Error {
  readonly failure: Failure;
  /** That of Node.js, such as `ECONNRESET`; empty if there is none. */
  readonly code: string;

  constructor(failure: Failure, message: string, code = '') {
    super(message);
    this.failure = failure;
    this.code = code;
  }
}

/** Explains an error of a socket. `proxy`: its host, if one was used. */
export function connectionFailure(
  thrown: unknown,
  proxy: string | undefined,
  redact: (text: string) => string,
): OutgoingError {
  const { code = '' } = thrown as NodeJS.ErrnoException;
  // With several addresses, the error has only a code.
  const cause = plainText(redact(messageOf(thrown) || code));
  const message = proxy === undefined ? cause : `${cause} (through the proxy ${proxy})`;
  if (/wrong version number|packet length too long/.test(cause))
    return new OutgoingError('not-tls', "it doesn't use TLS", code);
  const isUntrusted = /SELF_SIGNED|UNABLE_TO_(GET_ISSUER|VERIFY)/.test(code);
  return new OutgoingError(isUntrusted ? 'untrusted' : 'connection', message, code);
}

/** A proxy has answered instead of the server. Both are hosts. */
export function proxyRefusal(proxy: string, target: string, status: number): OutgoingError {
  const advice =
    status === 401 || status === 407
      ? 'check proxy.user and proxy.passwordFile'
      : 'check that it allows and reaches that host, or add the host to proxy.except';
  return new OutgoingError('proxy', `the proxy ${proxy} answered ${status} for ${target}; ${advice}`);
}
