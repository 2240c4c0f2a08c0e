import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { type ConnectionOptions, connect, type DetailedPeerCertificate, type TLSSocket } from 'node:tls';
import { messageOf } from '../../base/errors/message-of.js';
import { ShoalError } from '../../base/errors/shoal-error.js';
import { formatAddress } from './address.js';

/**
 * Maximum length of a certificate chain: the server's certificate, one intermediate certificate, and the CA.
 */
const maxChain = 3;

interface TlsServer {
  readonly host: string;
  readonly port: number;
  readonly timeoutMs: number;
  /** Closes the connection early. */
  readonly signal?: AbortSignal;
}

/**
 * Gets the certificates that a TLS server presents, its own first, whether or not they are valid. No
 * application data is sent. Throws `unavailable` if it can't be reached, `deadline_exceeded` after
 * `timeoutMs`.
 */
export async function presentedChain(server: TlsServer): Promise<X509Certificate[]> {
  return (await handshake(server, { ALPNProtocols: ['h2'] })).chain;
}

/** Like `presentedChain`. `refusal`: why the certificate isn't valid for this host by `ca`; undefined if it is. */
export function handshake(
  { host, port, timeoutMs, signal }: TlsServer,
  options: Pick<ConnectionOptions, 'ca' | 'ALPNProtocols'>,
): Promise<{ chain: X509Certificate[]; refusal: string | undefined }> {
  const where = formatAddress({ host, port });
  return new Promise((resolve, reject) => {
    const socket: TLSSocket = connect({
      host,
      port,
      ...options,
      rejectUnauthorized: false,
      ...(isIP(host) === 0 ? { servername: host } : {}),
    });
    const timer = setTimeout(() => {
      finish(() => reject(new ShoalError('server-timeout', `no answer from ${where} in ${timeoutMs} ms`)));
    }, timeoutMs);
    const finish = (settle: () => void) => {
      clearTimeout(timer);
      socket.destroy();
      settle();
    };
    signal?.addEventListener('abort', () => finish(() => reject(signal.reason)));
    socket.once('secureConnect', () => {
      const chain = chainOf(socket.getPeerCertificate(true));
      const refusal = socket.authorized ? undefined : String(socket.authorizationError);
      finish(() => resolve({ chain, refusal }));
    });
    socket.once('error', (cause: NodeJS.ErrnoException) => {
      const message = `can't reach ${where} by TLS: ${cause.code ?? messageOf(cause)}`;
      // The server doesn't use TLS, so this is probably another port of the controller.
      const plain = cause.code === 'ERR_SSL_WRONG_VERSION_NUMBER';
      const hint = plain ? { hint: "Use the controller's gRPC address, port 9898 by default." } : {};
      finish(() => reject(new ShoalError('server-unreachable', message, { cause, ...hint })));
    });
  });
}

/** The presented certificates, the server's own first. For a self-signed one, Node links it to itself. */
function chainOf(leaf: DetailedPeerCertificate): X509Certificate[] {
  const chain: X509Certificate[] = [];
  let at: DetailedPeerCertificate | undefined = leaf;
  while (at?.raw !== undefined && chain.length < maxChain) {
    chain.push(new X509Certificate(at.raw));
    at = at.issuerCertificate === at ? undefined : at.issuerCertificate;
  }
  return chain;
}
