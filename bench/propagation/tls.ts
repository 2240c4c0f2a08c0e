import { CertificateAuthority } from '@shoal/common';
import type { TlsFiles } from './messages.js';

/** Certificates from a new CA: for a server at `address`, which has a controller's name too, and for its clients. */
export async function createTls(address: string): Promise<Record<'server' | 'client', TlsFiles>> {
  const authority = await CertificateAuthority.create({ clusterName: 'peer', now: Date.now() });
  const server = await authority.issueServer({ hosts: [address], days: 1 });
  const client = await authority.issueOperator({
    clusterId: 'peer',
    name: 'watcher',
    role: 'viewer',
    days: 1,
  });
  const ca = authority.certificatePem;
  return {
    server: { ca, key: server.keyPem, certificate: server.certificatePem },
    client: { ca, key: client.keyPem, certificate: client.certificatePem },
  };
}
