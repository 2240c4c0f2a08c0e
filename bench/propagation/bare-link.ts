import { once } from 'node:events';
import { Client, credentials, type MethodDefinition } from '@grpc/grpc-js';
import { controllerServerName } from '@shoal/common';
import type { WorkerRequest } from './messages.js';

const unchanged = (bytes: Buffer): Buffer => bytes;

/** A stream of plain bytes in both directions. */
export const bareLink: MethodDefinition<Buffer, Buffer> = {
  path: '/bench.Bare/Link',
  requestStream: true,
  responseStream: true,
  requestSerialize: unchanged,
  requestDeserialize: unchanged,
  responseSerialize: unchanged,
  responseDeserialize: unchanged,
};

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
