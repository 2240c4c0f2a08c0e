import { Client, credentials, Metadata, Server, ServerCredentials } from '@grpc/grpc-js';
import type { Test } from 'tap';
import { operations } from '../../features.js';
import type { Dispatcher } from '../operations/dispatcher.js';
import { startTyped } from './client.test.support.js';
import { TypedTransport } from './typed-transport.js';

/** Serves the typed methods with this dispatcher, and returns the function that calls one as an administrator. */
export async function openTypedTransport(
  t: Test,
  dispatcher: Dispatcher,
): Promise<(operation: string, input: unknown, timeoutMs?: number) => ReturnType<typeof startTyped>> {
  const transport = new TypedTransport(operations);
  const server = new Server({
    interceptors: [transport.interceptor()],
    'grpc.max_receive_message_length': -1,
  });
  const identify = async () => ({ name: 'admin-user', role: 'admin', door: 'grpc' }) as const;
  const { definition, handlers } = transport.service({ dispatcher, identify });
  server.addService(definition, handlers);
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync('127.30.1.2:0', ServerCredentials.createInsecure(), (error, bound) =>
      error === null ? resolve(bound) : reject(error),
    );
  });
  const client = new Client(`127.30.1.2:${port}`, credentials.createInsecure());
  t.teardown(() => {
    client.close();
    server.forceShutdown();
  });
  return (operation, input, timeoutMs) => startTyped(client, operation, input, new Metadata(), timeoutMs);
}
