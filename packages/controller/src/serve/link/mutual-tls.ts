import { constants } from 'node:crypto';
import type { SecureContextOptions } from 'node:tls';
import { ServerCredentials } from '@grpc/grpc-js';
import type { ServerIdentity } from '../../records/cluster/server-certificate.js';

/**
 * Server credentials that request a client certificate without requiring it, because hosts have none when
 * they call `Enroll`. grpc-js's own `createSsl` can't do that. All other calls check the certificate
 * (`link/callers.ts`). Requires TLS 1.2 or newer.
 */
export class MutualTlsCredentials extends ServerCredentials {
  constructor(identity: ServerIdentity, caPem: string) {
    super(
      { requestCert: true, rejectUnauthorized: false, minVersion: 'TLSv1.2' },
      contextOf(identity, caPem),
    );
  }

  /** Uses these certificates for new connections. */
  replace(identity: ServerIdentity, caPem: string): void {
    this.updateSecureContextOptions(contextOf(identity, caPem));
  }

  override _equals(other: ServerCredentials): boolean {
    return this === other;
  }
}

function contextOf({ certificatePem: cert, keyPem: key }: ServerIdentity, ca: string): SecureContextOptions {
  // Agents never resume a session, and OpenSSL parses the client's certificate again for each ticket.
  return { ca, cert, key, secureOptions: constants.SSL_OP_NO_TICKET };
}
