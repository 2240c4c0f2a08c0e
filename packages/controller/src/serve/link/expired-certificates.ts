import type { ServerHttp2Stream } from 'node:http2';
import type { PeerCertificate, TLSSocket } from 'node:tls';
import type { ServerInterceptingCall, ServerInterceptor } from '@grpc/grpc-js';
import { services } from '@shoal/common';

/**
 * grpc-js hides a client certificate that has expired, but a node needs its own to be told so, and to renew it. TLS
 * has proved the key, but reports only one error, so the issuer may be anyone. Therefore these two calls only get the
 * bytes, which `Callers` verifies. This must be the first interceptor, because only that one can reach the socket.
 */
export const showExpiredCertificates: ServerInterceptor = ({ path }, call) => {
  const { Enrollment, Link } = services();
  if (path === Enrollment.service.Renew.path || path === Link.service.Control.path) {
    const { stream } = call as unknown as { readonly stream: ServerHttp2Stream };
    const socket = stream.session?.socket as TLSSocket | undefined;
    if (String(socket?.authorizationError) === 'CERT_HAS_EXPIRED') {
      const sslPeerCertificate = { raw: socket?.getPeerCertificate().raw } as PeerCertificate;
      call.getAuthContext = () => ({ sslPeerCertificate });
    }
  }
  return call as ServerInterceptingCall;
};
