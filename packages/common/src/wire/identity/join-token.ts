import type { ErrorReason } from '../../base/errors/reasons.js';
import { ShoalError } from '../../base/errors/shoal-error.js';
import { sha256 } from '../../base/files/sha256.js';

/** The content of a join token. */
export interface JoinToken {
  readonly clusterId: string;
  /** SHA-256 of the CA certificate's DER, 64 hex digits. */
  readonly caFingerprint: string;
  /** Identifies the token in lists. Not secret. */
  readonly id: string;
  readonly secret: string;
}

const prefix = 'shoal1';
const checksumLength = 12;

/** Encodes the token as one word: `shoal1.PAYLOAD.CHECKSUM`. Treat it as a secret. */
export function encodeJoinToken(token: JoinToken): string {
  const fields = [token.clusterId, token.caFingerprint, token.id, token.secret];
  const body = `${prefix}.${Buffer.from(JSON.stringify(fields)).toString('base64url')}`;
  return `${body}.${checksumOf(body)}`;
}

/**
 * Decodes a join token. Throws `invalid_input` with the problem, but without any part of the token: not a
 * token, a newer format, truncated, or altered. `command` creates a new one.
 */
export function parseJoinToken(text: string, command = 'shoal token create'): JoinToken {
  const again = `Copy the complete token again, or create a new one: ${command}`;
  const parts = text.trim().split('.');
  const [format, payload, checksum] = parts;
  if (format === undefined || !/^shoal\d+$/.test(format)) {
    const found = text.trim().length;
    throw bad(
      'join-token-not-a-token',
      `: expected text that starts with "shoal1.", found ${found === 0 ? 'nothing' : `${found} other characters`}`,
      again,
    );
  }
  if (format !== prefix)
    throw bad(
      'join-token-format',
      ` has the format ${format}, but this version supports only ${prefix}`,
      'Upgrade Shoal on this host.',
    );
  if (payload === undefined || checksum === undefined || checksum.length < checksumLength) {
    throw bad('join-token-truncated', ' is truncated', again);
  }
  const altered = " was altered: its checksum doesn't match";
  if (parts.length > 3 || checksum !== checksumOf(`${prefix}.${payload}`))
    throw bad('join-token-altered', altered, again);
  const fields = parseFields(payload);
  if (fields === undefined) throw bad('join-token-altered', ' was altered: its content is invalid', again);
  const [clusterId, caFingerprint, id, secret] = fields;
  return { clusterId, caFingerprint, id, secret };
}

/**
 * The SHA-256 hash (hex) of a token's or session's secret, which the controller stores instead of the secret.
 * The secret must have at least 128 random bits.
 */
export function hashSecret(secret: string): string {
  return sha256(secret);
}

function checksumOf(body: string): string {
  return sha256(body).slice(0, checksumLength);
}

function parseFields(payload: string): [string, string, string, string] | undefined {
  try {
    const fields: unknown = JSON.parse(Buffer.from(payload, 'base64url').toString('utf8'));
    if (!Array.isArray(fields) || fields.length !== 4) return undefined;
    if (fields.some((field) => typeof field !== 'string')) return undefined;
    return fields as [string, string, string, string];
  } catch {
    return undefined;
  }
}

function bad(cause: ErrorReason, what: string, hint: string): ShoalError {
  return new ShoalError(cause, `join token${what}`, { hint });
}
