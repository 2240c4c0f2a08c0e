import { createHash } from 'node:crypto';
import { ShoalError } from '../../base/errors/shoal-error.js';

/** The content of an API token. */
export interface ApiToken {
  readonly clusterId: string;
  /** SHA-256 of the CA certificate's DER, 64 hex digits. Clients recognize the controller by it. */
  readonly caFingerprint: string;
  /** 64 random hex digits. */
  readonly secret: string;
  readonly name: string;
}

const prefix = 'shoal_api_';
const checksumBytes = 4;
/** Where the fields end, in bytes. The name and the checksum follow. */
const ends = { clusterId: 10, caFingerprint: 42, secret: 74 };

/** Whether the text is meant to be an API token. It may still be damaged. */
export function isApiToken(text: string): boolean {
  return text.trimStart().startsWith(prefix);
}

/** Encodes the token as one word, with a prefix that secret scanners can search for. */
export function encodeApiToken({ clusterId, caFingerprint, secret, name }: ApiToken): string {
  const body = Buffer.concat([Buffer.from(clusterId + caFingerprint + secret, 'hex'), Buffer.from(name)]);
  const checksum = createHash('sha256').update(body).digest().subarray(0, checksumBytes);
  return prefix + Buffer.concat([body, checksum]).toString('base64url');
}

/** Decodes an API token. Throws `unauthenticated` with the problem, but without any part of the text. */
export function parseApiToken(text: string): ApiToken {
  const word = text.trim();
  if (!isApiToken(word)) {
    const other = word === '' ? 'nothing' : `${word.length} other characters`;
    const found = /^shoal\d+\./.test(word) ? 'a join token' : other;
    throw new ShoalError('api-token-malformed', `Expected an API token (${prefix}...), found ${found}`, {
      hint: 'Create one: shoal api-token create NAME --role ROLE',
    });
  }
  const bytes = Buffer.from(word.slice(prefix.length), 'base64url');
  const token = {
    clusterId: bytes.toString('hex', 0, ends.clusterId),
    caFingerprint: bytes.toString('hex', ends.clusterId, ends.caFingerprint),
    secret: bytes.toString('hex', ends.caFingerprint, ends.secret),
    name: bytes.subarray(ends.secret, -checksumBytes).toString(),
  };
  if (/^[\w.-]{1,64}$/.test(token.name) && encodeApiToken(token) === word) return token;
  throw new ShoalError('api-token-malformed', 'The API token is incomplete or was altered', {
    hint: 'Copy the complete token again, or get a new one: shoal api-token rotate NAME',
  });
}
