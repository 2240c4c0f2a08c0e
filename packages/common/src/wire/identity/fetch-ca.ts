import { ShoalError } from '../../base/errors/shoal-error.js';
import { formatAddress } from '../rpc/address.js';
import { presentedChain } from '../rpc/presented-chain.js';
import { isSameCa } from './ca-renewal.js';
import { toPem } from './certificate-request.js';
import { certificateFingerprint } from './principal.js';

/**
 * Gets the CA certificate (PEM) that the server at host:port presents, if its SHA-256 fingerprint is
 * `fingerprint` (64 hex digits), with its renewal. Nothing is sent to the server before it is trusted. Throws
 * `permission_denied` if it presents another CA, `unavailable` if it can't be reached, `deadline_exceeded`
 * after `timeoutMs`.
 */
export async function fetchCaByFingerprint(options: {
  host: string;
  port: number;
  fingerprint: string;
  timeoutMs: number;
  /** Closes the connection early. */
  signal?: AbortSignal;
  /** What the fingerprint is from, for errors. Default: `join token`. */
  source?: string;
}): Promise<string> {
  const chain = await presentedChain(options);
  const wanted = options.fingerprint.toLowerCase();
  const ca = chain.find((certificate) => certificateFingerprint(certificate) === wanted);
  const where = formatAddress(options);
  if (ca === undefined) {
    throw new ShoalError(
      'server-other-ca',
      `the server at ${where} has a certificate from another CA than the ${options.source ?? 'join token'}`,
      {
        hint: 'The token belongs to another cluster, or the connection is being intercepted. Nothing was sent.',
      },
    );
  }
  if (!ca.ca) {
    throw new ShoalError('join-token-not-ca', "the certificate in the join token isn't a CA certificate", {
      hint: 'Create a new token on the controller: shoal token create',
    });
  }
  const renewals = chain.filter((other) => !other.raw.equals(ca.raw) && isSameCa(ca, other));
  return [ca, ...renewals].map(({ raw }) => toPem('CERTIFICATE', raw)).join('');
}
