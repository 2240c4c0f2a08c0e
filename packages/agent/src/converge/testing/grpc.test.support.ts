import { connect, constants, createServer, type ServerHttp2Stream } from 'node:http2';
import type { Server } from 'node:net';
import { until } from '@shoal/common/testing/until';
import type { Test } from 'tap';
import type { LoggedRequest } from '../../observe/traffic/request-of-line.js';

const headers = { ':status': 200, 'content-type': 'application/grpc' };

function message(size: number): Buffer {
  const bytes = Buffer.alloc(5 + size);
  bytes.writeUInt32BE(size, 1);
  return bytes;
}

/** Sends a message of each size, and then the code, if there is one. */
const answers = (code: number | undefined, sizes: readonly number[]) => (call: ServerHttp2Stream) => {
  call.respond(headers, { waitForTrailers: code !== undefined });
  call.on('wantTrailers', () => call.sendTrailers({ first: '1', 'grpc-status': code, last: '2' }));
  for (const size of sizes) call.write(message(size));
  call.end();
};
const refuses = (code: number) => (call: ServerHttp2Stream) =>
  call.respond({ ...headers, 'grpc-status': code }, { endStream: true });
const begins = (call: ServerHttp2Stream) => {
  call.respond(headers);
  call.write(message(1));
};

/** Each way in which a call can end, and the status that it counts as. */
const endings: Readonly<Record<string, readonly [(call: ServerHttp2Stream) => unknown, number]>> = {
  Ok: [answers(0, [3]), 200],
  Internal: [refuses(13), 500],
  NotFound: [refuses(5), 429],
  LateUnavailable: [answers(14, [3, 3]), 503],
  LateNotFound: [answers(5, [3]), 429],
  ManyMessages: [answers(13, Array(200).fill(20)), 500],
  WithoutStatus: [answers(undefined, [3]), 502],
  Reset: [(call) => begins(call.on('data', () => call.destroy(new Error('reset')))), 502],
  Canceled: [begins, 200],
};

/** A server without a gRPC library, because none of those can end a call in all of these ways. */
export function endingServer(): Server {
  return createServer().on('stream', (call: ServerHttp2Stream, { ':path': path = '' }) => {
    call.on('error', () => {}).resume();
    endings[path.replace(/.*\//, '')]?.[0](call);
  });
}

/** Ends calls in each way through a proxy before an `endingServer`. `isResetUnknown`: its log can't show a reset. */
export async function testEndings(
  t: Test,
  origin: string,
  logged: () => readonly LoggedRequest[] | Promise<readonly LoggedRequest[]>,
  isResetUnknown = false,
): Promise<void> {
  const session = connect(origin, { rejectUnauthorized: false });
  t.teardown(() => session.destroy());
  const call = (name: string) =>
    new Promise((resolve) => {
      const path = `/test.Endings/${name}`;
      const stream = session.request({
        ':method': 'POST',
        ':path': path,
        'content-type': 'application/grpc',
      });
      stream.on('error', () => {}).on('close', resolve);
      if (name === 'Reset') stream.once('data', () => stream.end(message(1)));
      else stream.end();
      if (name === 'Canceled') stream.once('data', () => stream.close(constants.NGHTTP2_CANCEL));
      stream.resume();
    });
  const times = 3;
  for (const [name, [, status]] of Object.entries(endings)) {
    await Promise.all(Array.from({ length: times }, () => call(name)));
    const requests = await until(`the log lines of ${name}`, async () => {
      const own = (await logged()).filter(({ path }) => path?.endsWith(`/${name}`));
      return own.length === times ? own : undefined;
    });
    const isUnknown = isResetUnknown && (name === 'Reset' || name === 'Canceled');
    t.same(
      requests.map((request) => [request.status, request.hasUnknownStatus === true]),
      Array(times).fill([isUnknown ? 200 : status, isUnknown]),
      name,
    );
  }
}
