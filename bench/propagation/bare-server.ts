// A bare gRPC server in a process of its own. It receives its address and certificates, and answers with its endpoint.
import { serveBareLinks } from './bare-link.js';
import type { TlsFiles } from './messages.js';

process.once('message', async ({ address, tls }: { address: string; tls: TlsFiles }) => {
  const { endpoint } = await serveBareLinks(address, tls, (link) => {
    // Any server with mutual TLS has to know its caller, and to exchange a message.
    link.resume().write(Buffer.from(link.getAuthContext().sslPeerCertificate?.serialNumber ?? ''));
  });
  process.send?.(endpoint);
});
process.on('disconnect', () => process.exit());
