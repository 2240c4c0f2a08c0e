import { once } from 'node:events';
import { Agent, request as httpRequest, type IncomingMessage } from 'node:http';
import { json } from 'node:stream/consumers';
import { credentials, Metadata } from '@grpc/grpc-js';
import { controllerChannelOptions, fromServiceError, services } from '@shoal/common';
import type { AdminCredentials } from '@shoal/controller/testing/callers';
import type { DocumentedRow } from './rights-table.js';

/** What an operation returned: its output, or the first outputs of a stream. */
export interface Answer {
  readonly outputs: readonly unknown[];
  readonly error?: { readonly code: string; readonly reason?: string; readonly message: string };
}

/** A request. `isEnough`: for streams, when to stop reading. */
export interface Request {
  readonly row: DocumentedRow;
  readonly input: Readonly<Record<string, unknown>>;
  readonly isEnough?: (outputs: readonly unknown[]) => boolean;
}

/** One way into the controller, with one caller's credentials. */
export interface Transport {
  ask(request: Request): Promise<Answer>;
  close(): void;
}

/** A stream that stays silent fails the test after this time. */
const timeoutMs = 60_000;

/** REST, with these headers. `fetch` would cost several times the processor time. */
export function restTransport(address: string, headers: Readonly<Record<string, string>>): Transport {
  const agent = new Agent({ keepAlive: true });
  return {
    close: () => agent.destroy(),
    async ask({ row: { method, path }, input, isEnough }) {
      const rest = Object.entries(input).filter(([key]) => !path.split('/').includes(`:${key}`));
      const url = new URL(
        `http://${address}/api/v1${path.replaceAll(/:(\w+)/g, (_, key: string) => String(input[key]))}`,
      );
      if (method === 'GET')
        url.search = String(
          new URLSearchParams(rest.map(([key, value]): [string, string] => [key, String(value)])),
        );
      const sent = httpRequest(url, {
        method,
        agent,
        headers: { ...headers, 'content-type': 'application/json' },
        signal: AbortSignal.timeout(timeoutMs),
      });
      sent.end(method === 'GET' ? undefined : JSON.stringify(Object.fromEntries(rest)));
      const [response] = (await once(sent, 'response')) as [IncomingMessage];
      if (response.statusCode !== 200)
        return { outputs: [], error: ((await json(response)) as Required<Answer>).error };
      return isEnough === undefined ? { outputs: [await json(response)] } : readEvents(response, isEnough);
    },
  };
}

async function readEvents(
  response: IncomingMessage,
  isEnough: NonNullable<Request['isEnough']>,
): Promise<Answer> {
  let text = '';
  let outputs: object[] = [];
  for await (const chunk of response) {
    text += Buffer.from(chunk).toString();
    outputs = [...text.matchAll(/^data: (.*)\n/gm)].map(([, data = '']) => JSON.parse(data));
    if (/^event: error\ndata: .*\n/m.test(text)) return { outputs: [], ...outputs.at(-1) };
    if (outputs.length > 0 && isEnough(outputs)) break;
  }
  return { outputs };
}

function connect(address: string, { caPem, keyPem, certificatePem }: AdminCredentials, token?: string) {
  const [ca, key, certificate] = [caPem, keyPem, certificatePem].map((pem) => Buffer.from(pem));
  const tls = token === undefined ? credentials.createSsl(ca, key, certificate) : credentials.createSsl(ca);
  const metadata = new Metadata();
  if (token !== undefined) metadata.set('authorization', `Bearer ${token}`);
  return { client: new (services().Operations)(address, tls, controllerChannelOptions), metadata };
}

/** `Call` and `Watch`, with the certificate, or with a token instead. */
export function grpcTransport(address: string, certificate: AdminCredentials, token?: string): Transport {
  const { client, metadata } = connect(address, certificate, token);
  return {
    close: () => client.close(),
    ask: ({ row, input, isEnough }) =>
      new Promise((resolve) => {
        const request = { operation: row.name, inputJson: Buffer.from(JSON.stringify(input)) };
        const options = { deadline: Date.now() + timeoutMs };
        const failed = (error: unknown) => resolve({ outputs: [], error: fromServiceError(error) });
        if (isEnough === undefined) {
          client.Call(request, metadata, options, (error, response) =>
            response === undefined
              ? failed(error)
              : resolve({ outputs: [JSON.parse(response.outputJson.toString())] }),
          );
          return;
        }
        const outputs: unknown[] = [];
        const call = client.Watch(request, metadata, options);
        call.on('error', failed).on('end', () => resolve({ outputs }));
        call.on('data', ({ outputJson }: { outputJson: Buffer }) => {
          outputs.push(JSON.parse(outputJson.toString()));
          if (!isEnough(outputs)) return;
          resolve({ outputs });
          call.cancel();
        });
      }),
  };
}

/** The typed methods, with the certificate, or with a token instead. Outputs have protobuf's names. */
export function typedTransport(address: string, certificate: AdminCredentials, token?: string): Transport {
  const { client, metadata } = connect(address, certificate, token);
  return {
    close: () => client.close(),
    async ask({ row, input, isEnough }) {
      const { readTyped, startTyped } = await import('@shoal/controller/testing/typed-client');
      return readTyped(startTyped(client, row.name, input, metadata, timeoutMs), isEnough);
    },
  };
}
