import { once } from 'node:events';
import { promisify } from 'node:util';
import {
  Client,
  credentials,
  Metadata,
  type MethodDefinition,
  Server,
  ServerCredentials,
  type ServerDuplexStream,
} from '@grpc/grpc-js';
import { controllerServerName } from '@shoal/common';
import type { TlsFiles, WorkerRequest } from './messages.js';

const unchanged = (bytes: Buffer): Buffer => bytes;

/** A stream of plain bytes in both directions. */
const bareLink: MethodDefinition<Buffer, Buffer> = {
  path: '/bench.Bare/Link',
  requestStream: true,
  responseStream: true,
  requestSerialize: unchanged,
  requestDeserialize: unchanged,
  responseSerialize: unchanged,
  responseDeserialize: unchanged,
};

export type BareLink = ServerDuplexStream<Buffer, Buffer>;

/** Starts a gRPC server with mutual TLS on a free port. It accepts each stream, and does nothing else. */
export async function serveBareLinks(
  address: string,
  tls: TlsFiles,
  opened: (link: BareLink) => void,
): Promise<{ server: Server; endpoint: string }> {
  const server = new Server({ 'grpc.enable_channelz': 0 });
  const accept = (link: BareLink): void => {
    link.sendMetadata(new Metadata());
    opened(link);
  };
  server.addService({ bareLink }, { bareLink: accept });
  const pair = { private_key: Buffer.from(tls.key), cert_chain: Buffer.from(tls.certificate) };
  const ssl = ServerCredentials.createSsl(Buffer.from(tls.ca), [pair], true);
  const port = await promisify(server.bindAsync.bind(server))(`${address}:0`, ssl);
  return { server, endpoint: `${address}:${port}` };
}

/** An agent reports that it has begun a change, and that it has ended. */
export const repliesPerOffer = 2;
const replyBytes = 120;
/** Keeps the replies in separate packets, ms. */
const replyGapMs = 5;

/** Opens links that reply to each message, each with a connection of its own. */
export async function openBareLinks({
  endpoint,
  links,
  tls,
}: Extract<WorkerRequest, { kind: 'bare' }>): Promise<void> {
  const ssl = credentials.createSsl(Buffer.from(tls.ca), Buffer.from(tls.key), Buffer.from(tls.certificate));
  const options = {
    'grpc.ssl_target_name_override': controllerServerName,
    'grpc.use_local_subchannel_pool': 1,
    'grpc.enable_http_proxy': 0,
  };
  for (let index = 0; index < links; index += 1) {
    const link = new Client(endpoint, ssl, options).makeBidiStreamRequest(
      bareLink.path,
      unchanged,
      unchanged,
    );
    link.on('data', () => {
      for (let reply = 0; reply < repliesPerOffer; reply += 1)
        setTimeout(() => link.write(Buffer.alloc(replyBytes)), reply * replyGapMs);
    });
    await once(link, 'metadata');
  }
}
