import { promisify } from 'node:util';
import { Client, credentials, type handleUnaryCall, Server, ServerCredentials } from '@grpc/grpc-js';

/** An endpoint in front of a real etcd, where a test can delay or lose writes. */
export interface Relay {
  readonly url: string;
  /** Handles each transaction that has conditions. `send` passes it to etcd; the answer is returned afterwards. */
  onWrite(send: () => Promise<void>): Promise<void>;
}

const paths = [
  'KV/Range',
  'KV/Txn',
  'Lease/LeaseGrant',
  'Lease/LeaseRevoke',
  'Lease/LeaseKeepAlive',
  'Maintenance/Status',
];
const same = (bytes: Buffer): Buffer => bytes;
/** The first byte of a transaction with conditions. */
const conditionTag = 0x0a;

/** Starts a relay to an endpoint without TLS, until the test ends. It has no watches, so observers poll. */
export async function startRelay(t: { teardown(end: () => void): void }, endpoint: string): Promise<Relay> {
  const { host, hostname } = new URL(endpoint);
  const etcd = new Client(host, credentials.createInsecure(), {
    'grpc.enable_http_proxy': 0,
    'grpc.max_receive_message_length': -1,
  });
  const server = new Server();
  for (const name of paths) {
    const path = `/etcdserverpb.${name}`;
    const handle: handleUnaryCall<Buffer, Buffer> = ({ request, metadata }, done) => {
      let answer: Buffer | undefined;
      const send = () =>
        new Promise<void>((resolve, reject) => {
          etcd.makeUnaryRequest(path, same, same, request, metadata, (error, bytes) => {
            answer = bytes;
            return error ? reject(error) : resolve();
          });
        });
      const isWrite = name === 'KV/Txn' && request[0] === conditionTag;
      (isWrite ? relay.onWrite(send) : send()).then(() => done(null, answer), done);
    };
    server.register(path, handle, same, same, 'unary');
  }
  const port = await promisify(server.bindAsync.bind(server))(
    `${hostname}:0`,
    ServerCredentials.createInsecure(),
  );
  t.teardown(() => {
    server.forceShutdown();
    etcd.close();
  });
  const relay: Relay = { url: `http://${hostname}:${port}`, onWrite: (send) => send() };
  return relay;
}
