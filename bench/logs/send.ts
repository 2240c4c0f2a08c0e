import { once } from 'node:events';
import { open } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { deflateSync } from 'node:zlib';
import { type BatchAck__Output, type LogBatch, services } from '@shoal/common';
import type { NodeIdentity } from '../../packages/agent/src/trust/enroll/stored-identity.js';
import { timeOfLine } from './text.js';

const agent = fileURLToPath(new URL('../../../packages/agent/dist', import.meta.url));
const { linkClient } = (await import(
  `${agent}/trust/enroll/channel.js`
)) as typeof import('../../packages/agent/src/trust/enroll/channel.js');

/** As an agent with a backlog has them: text in a block, zlib's level, and lines without an acknowledgment. */
const blockBytes = 256 * 1024;
const level = 3;
const window = 20_000;
/** A batch ends with the block that reaches this size. */
const batchBytes = 160 * 1024;

/** Encoded `LogBatch`es, one after another in a file. */
export interface Spool {
  readonly path: string;
  /** `upto`: the sequence number of its last line. */
  readonly batches: readonly { readonly bytes: number; readonly upto: number }[];
}

/** Compresses a file's lines in advance, because real agents don't share the controller's processor. */
export async function spoolText(textPath: string, startAt: number): Promise<Spool> {
  const { requestSerialize } = services().Link.service.ShipLogs;
  const path = `${textPath}.spool`;
  const [input, output] = [await open(textPath), await open(path, 'w')];
  const buffer = Buffer.allocUnsafe(blockBytes);
  const batches: Spool['batches'][number][] = [];
  for (let position = 0; ;) {
    const read = buffer.subarray(0, (await input.read(buffer, 0, blockBytes, position)).bytesRead);
    const text = read.subarray(0, read.lastIndexOf(0x0a) + 1);
    if (text.length === 0) break;
    const { batch, upto } = batchOf(text, batches.at(-1)?.upto ?? 0, startAt);
    const message = requestSerialize(batch);
    await output.appendFile(message);
    // Consecutive messages are decoded as one, with the blocks of all.
    const before = (batches.at(-1)?.bytes ?? batchBytes) < batchBytes ? batches.pop() : undefined;
    batches.push({ bytes: (before?.bytes ?? 0) + message.length, upto });
    position += text.length;
  }
  await Promise.all([input.close(), output.close()]);
  return { path, batches };
}

/** Sends a spool as a node does, and resolves once all lines are acknowledged. */
export async function sendSpool(
  controller: string,
  identity: NodeIdentity,
  { path, batches }: Spool,
): Promise<void> {
  const client = linkClient(controller, identity);
  const { path: method, responseDeserialize } = services().Link.service.ShipLogs;
  const stream = client.makeBidiStreamRequest<Buffer, BatchAck__Output>(
    method,
    (bytes) => bytes,
    responseDeserialize,
  );
  let [sent, acknowledged] = [0, 0];
  stream.on('data', ({ sequence }: BatchAck__Output) => {
    acknowledged = sequence;
  });
  const file = await open(path);
  for (const { bytes, upto } of batches) {
    stream.write((await file.read(Buffer.allocUnsafe(bytes), 0, bytes)).buffer);
    sent = upto;
    while (sent - acknowledged >= window) await once(stream, 'data');
  }
  await file.close();
  while (acknowledged < sent) await once(stream, 'data');
  await once(stream.end(), 'status');
  client.close();
}

/** `before`: how many lines came before the text. */
function batchOf(text: Buffer, before: number, startAt: number): { batch: LogBatch; upto: number } {
  const counts = new Map<number, number>();
  let upto = before;
  for (let end = text.indexOf(0x0a); end !== -1; end = text.indexOf(0x0a, end + 1)) {
    const at = timeOfLine(startAt, upto++);
    counts.set(at, (counts.get(at) ?? 0) + 1);
  }
  const block = {
    firstSequence: before + 1,
    service: 'web',
    source: 'access',
    parser: 'json',
    text: deflateSync(text, { level }),
    textBytes: text.length,
    timesMs: [...counts.keys()],
    lineCounts: [...counts.values()],
  };
  return { batch: { spoolId: 'bench', blocks: [block] }, upto };
}
