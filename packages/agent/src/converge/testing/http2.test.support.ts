import {
  connect as connectHttp2,
  createServer as createHttp2Server,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from 'node:http2';
import { connect as connectTls } from 'node:tls';
import type { Test } from 'tap';

/** A server that speaks HTTP/2 without TLS, as gRPC servers do. It answers with the host it was asked for. */
export async function grpcBackend(t: Test, address: string, port: number): Promise<void> {
  const server = createHttp2Server().on('stream', (stream: ServerHttp2Stream, headers) => {
    stream.respond(
      { ':status': 200, 'content-type': 'application/grpc', 'x-host': headers[':authority'] ?? headers.host },
      { waitForTrailers: true },
    );
    stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
    stream.end(Buffer.alloc(5));
  });
  const sessions = new Set<ServerHttp2Session>();
  server.on('session', (session) => sessions.add(session));
  await new Promise<void>((resolve) => server.listen(port, address, resolve));
  t.teardown(() => {
    for (const session of sessions) session.destroy();
    return new Promise((resolve) => server.close(resolve));
  });
}

/** Calls a method, and tells what came back. */
export async function callGrpc(
  url: string,
  path: string,
): Promise<{ status: unknown; host: unknown; grpcStatus: unknown }> {
  const client = connectHttp2(url, { rejectUnauthorized: false });
  try {
    return await new Promise((resolve, reject) => {
      client.on('error', reject);
      const request = client.request({
        ':method': 'POST',
        ':path': path,
        'content-type': 'application/grpc',
        te: 'trailers',
      });
      let reply: { status: unknown; host: unknown; grpcStatus: unknown };
      request.on('response', (headers) => {
        reply = { status: headers[':status'], host: headers['x-host'], grpcStatus: undefined };
      });
      request.on('trailers', (trailers) => {
        reply = { ...reply, grpcStatus: trailers['grpc-status'] };
      });
      request.on('error', reject);
      request.on('close', () => resolve(reply));
      request.resume().end(Buffer.alloc(5));
    });
  } finally {
    client.close();
  }
}

/** The name in the certificate that a client gets who asks for that one. */
export function certificateFor(address: string, servername: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connectTls({ host: address, port: 8443, servername, rejectUnauthorized: false }, () => {
      resolve(String(socket.getPeerCertificate().subject.CN));
      socket.destroy();
    });
    socket.on('error', reject);
  });
}
