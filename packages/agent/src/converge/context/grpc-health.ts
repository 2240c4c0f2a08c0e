import { connect as connectHttp2, type IncomingHttpHeaders } from 'node:http2';
import { connect, isIP } from 'node:net';
import { connect as connectTls } from 'node:tls';
import {
  grpcStatusOf,
  LongTimer,
  optionalCallStatus,
  plainAddress,
  type RequestHeaders,
} from '@shoal/common';

/** The standard health check. It is the only method that Shoal ever calls, because any other may change something. */
export const grpcHealthPath = '/grpc.health.v1.Health/Check';

export interface GrpcQuestion {
  /** `http://10.0.0.5:9000`. With `https`, the certificate isn't verified. */
  readonly origin: string;
  /** Default: the origin's. */
  readonly host?: string | undefined;
  readonly headers?: RequestHeaders | undefined;
  readonly localAddress?: string | undefined;
  readonly timeoutMs: number;
}

/** How a health check ended. */
export interface GrpcAnswer {
  /** The HTTP status that it counts as. 0: nothing answered in gRPC. */
  readonly status: number;
  /** `SERVING`, `NOT_SERVING`, or else the name of the call's status. Without an answer, why there was none. */
  readonly text: string;
  /** It got no connection, or no answer in time. */
  readonly isSilent?: true;
}

/** A message without fields, which asks about the whole server. */
const emptyMessage = Buffer.alloc(5);
/** By the bytes of a `HealthCheckResponse`, after the five that frame it. */
const servingStatuses: Readonly<Record<string, GrpcAnswer>> = {
  '0801': { status: 200, text: 'SERVING' },
  '0802': { status: 503, text: 'NOT_SERVING' },
};
const keptBytes = 7;

/** Calls the standard health check on a new connection. It uses no gRPC library, because none can choose its own address. */
export function checkGrpcHealth(question: GrpcQuestion): Promise<GrpcAnswer> {
  const { origin, host, headers, timeoutMs } = question;
  return new Promise((resolve) => {
    const socket = socketFor(question);
    const session = connectHttp2(origin, { createConnection: () => socket });
    const end = (answer: GrpcAnswer): void => {
      timer.clear();
      resolve(answer);
      session.destroy();
      socket.destroy();
    };
    const timer = new LongTimer(
      () => end({ status: 0, text: `no answer within ${timeoutMs} ms`, isSilent: true }),
      timeoutMs,
    );
    const fail = ({ code, message, syscall }: NodeJS.ErrnoException): void =>
      end({ status: 0, text: code ?? message, ...(syscall === 'connect' && { isSilent: true }) });
    socket.on('error', fail);
    const call = session.on('error', fail).request({
      ...headers,
      ':method': 'POST',
      ':path': grpcHealthPath,
      ...(host && { ':authority': host }),
      'content-type': 'application/grpc',
      te: 'trailers',
    });
    let body = Buffer.alloc(0);
    const readStatus = ({ 'grpc-status': code }: IncomingHttpHeaders): void => {
      if (code !== undefined) end(answerOf(`${code}`, body));
    };
    call.on('data', (chunk: Buffer) => {
      if (body.length < keptBytes) body = Buffer.concat([body, chunk]);
    });
    call.on('response', readStatus);
    // Trailers can be reported before the data that precedes them.
    call.on('trailers', (trailers: IncomingHttpHeaders) => call.once('end', () => readStatus(trailers)));
    call.on('error', fail).on('close', () => end({ status: 0, text: 'no gRPC status' }));
    call.end(emptyMessage);
  });
}

function socketFor({ origin, host = '', localAddress }: GrpcQuestion) {
  const { protocol, hostname, port } = new URL(origin);
  const isSecure = protocol === 'https:';
  const address = {
    host: plainAddress(hostname),
    port: Number(port || (isSecure ? 443 : 80)),
    ...(localAddress && { localAddress }),
  };
  if (!isSecure) return connect(address);
  const name = host.replace(/:\d+$/, '');
  const servername = isIP(name) !== 0 || name.startsWith('[') ? '' : name;
  return connectTls({ ...address, servername, ALPNProtocols: ['h2'], rejectUnauthorized: false });
}

function answerOf(code: string, body: Buffer): GrpcAnswer {
  const result = grpcStatusOf(code);
  const serving =
    result.name === 'OK' && servingStatuses[body.toString('hex', emptyMessage.length, keptBytes)];
  return serving || { status: optionalCallStatus(result), text: result.name };
}

/** Whether these are the first bytes of an HTTP/2 server: a frame SETTINGS for the whole connection. */
export function isHttp2Greeting(bytes: Buffer): boolean {
  return (
    bytes.length >= 9 && bytes.toString('hex', 3, 9) === '040000000000' && bytes.readUIntBE(0, 3) % 6 === 0
  );
}
