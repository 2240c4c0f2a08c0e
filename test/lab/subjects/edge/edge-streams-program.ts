// Uses WebSockets, gRPC and TCP through load balancers: `node edge-streams-program.js OPTIONS` (StreamOptions as
// JSON). Of each kind, one connection stays open all the time, and others are opened for one message. Nothing is
// retried. It ends when its input ends, and prints a LoadReport.
import { once } from 'node:events';
import { connect } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { Client, credentials } from '@grpc/grpc-js';
import { WebSocket } from 'ws';
import { Tally } from '../../../load/tally.js';
import { names } from './edge-grpc.js';
import { ports } from './edge-routes.js';

/** The load balancers' addresses, and the root of their certificate as PEM. */
export interface StreamOptions {
  readonly addresses: readonly string[];
  readonly ca: string;
}

/** A connection or call. `ask` sends a message and returns the answer. */
interface Conversation {
  ask(): Promise<string>;
  end(): void;
}

const { addresses, ca } = JSON.parse(process.argv[2] ?? '{}') as StreamOptions;
const pauseMs = 200;
const timeoutMs = 10_000;
const tally = new Tally(1000);
const startedAt = performance.now();
let isStopped = false;
process.stdin.resume().on('end', () => {
  isStopped = true;
});

await Promise.all(
  addresses.flatMap((address) => {
    const grpc = new Client(`${address}:443`, credentials.createSsl(Buffer.from(ca)), {
      'grpc.ssl_target_name_override': 'grpc.example',
      'grpc.default_authority': 'grpc.example',
      'grpc.enable_http_proxy': 0,
    });
    return [
      keepAsking(`WebSocket ${address}`, 'new', () => webSocket(address)),
      keepAsking(`WebSocket ${address}`, 'open', () => webSocket(address)),
      keepAsking(`gRPC ${address}`, 'new', () => grpcCall(grpc)),
      keepAsking(`gRPC ${address}`, 'open', () => grpcStream(grpc)),
      keepAsking(`TCP ${address}`, 'new', () => tcp(address)),
      keepAsking(`TCP ${address}`, 'open', () => tcp(address)),
    ];
  }),
);
process.stdout.write(JSON.stringify(tally.report((performance.now() - startedAt) / 1000)), () =>
  process.exit(0),
);

/** Answers on the connections that stay open are recorded as `open: ANSWER`. */
async function keepAsking(target: string, kind: 'new' | 'open', begin: () => Conversation): Promise<void> {
  let open: Conversation | undefined;
  while (!isStopped) {
    const at = Date.now();
    const conversation = open ?? begin();
    try {
      const answer = await conversation.ask();
      tally.add({
        at,
        target,
        latencyMs: Date.now() - at,
        body: kind === 'open' ? `open: ${answer}` : answer,
      });
      open = kind === 'open' ? conversation : undefined;
    } catch (error) {
      const connection = open === undefined ? 'fresh' : 'reused';
      const failure = {
        at,
        target,
        method: '',
        path: '',
        connection,
        reason: String(error),
        retried: null,
      } as const;
      tally.add({ at, target, latencyMs: Date.now() - at, body: undefined, failure });
      open = undefined;
    }
    if (open === undefined) conversation.end();
    await delay(pauseMs);
  }
}

/** The next event of this name. An error that came earlier has closed the connection, so this times out. */
async function next(source: NodeJS.EventEmitter, event: string): Promise<string> {
  const [message] = await once(source, event, { signal: AbortSignal.timeout(timeoutMs) });
  return String(message);
}

function ignore(): void {}

function webSocket(address: string): Conversation {
  const socket = new WebSocket(`ws://${address}/`, { headers: { Host: 'chat.example' } }).on('error', ignore);
  const opened = next(socket, 'open');
  return {
    async ask() {
      await opened;
      socket.send('?');
      return await next(socket, 'message');
    },
    end: () => socket.close(),
  };
}

function tcp(address: string): Conversation {
  const socket = connect(ports.tcp, address).on('error', ignore);
  return {
    ask() {
      socket.write('?');
      return next(socket, 'data');
    },
    end: () => socket.end(),
  };
}

function grpcStream(client: Client): Conversation {
  const { path, requestSerialize, responseDeserialize } = names.talk;
  const stream = client
    .makeBidiStreamRequest(path, requestSerialize, responseDeserialize)
    .on('error', ignore);
  return {
    ask() {
      stream.write('?');
      return next(stream, 'data');
    },
    end: () => stream.end(),
  };
}

function grpcCall(client: Client): Conversation {
  const { path, requestSerialize, responseDeserialize } = names.ask;
  return {
    ask: () =>
      new Promise((resolve, reject) => {
        const options = { deadline: Date.now() + timeoutMs };
        client.makeUnaryRequest(path, requestSerialize, responseDeserialize, '?', options, (error, answer) =>
          error ? reject(error) : resolve(String(answer)),
        );
      }),
    end: ignore,
  };
}
