import { once } from 'node:events';
import { open } from 'node:fs/promises';
import { type BatchAck__Output, services } from '@shoal/common';
import type { NodeIdentity } from '../../packages/agent/src/trust/enrol/stored-identity.js';
import { timeOfLine } from './text.js';

const agent = new URL('../../../packages/agent/dist', import.meta.url).pathname;
const { linkClient } = (await import(
  `${agent}/trust/enrol/channel.js`
)) as typeof import('../../packages/agent/src/trust/enrol/channel.js');

/** As an agent's spool and shipper have them: bytes in a batch, and lines without an acknowledgment. */
const batchBytes = 256 * 1024;
const window = 4000;
/** `service`, `source` and `parser` of a `LogRecord`. */
const constantFields = Buffer.from('\x1a\x03web\x22\x06access\x3a\x04json');
const spoolField = Buffer.from('\x0a\x05bench');

/**
 * Sends a file's lines as a node does, and resolves once all are acknowledged. The messages are encoded here, which
 * is cheaper: real agents don't share the controller's processor.
 */
export async function sendText(
  controller: string,
  identity: NodeIdentity,
  path: string,
  startAt: number,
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
  const buffer = Buffer.allocUnsafe(batchBytes);
  // More than can wait in the stream.
  const outputs = Array.from({ length: 16 }, () => Buffer.allocUnsafe(2 * batchBytes));
  for (let position = 0, batch = 0; ; batch += 1) {
    const text = buffer.subarray(0, (await file.read(buffer, 0, batchBytes, position)).bytesRead);
    if (text.length === 0) break;
    const { message, lines } = encodeBatch(text, outputs[batch % outputs.length] as Buffer, sent, startAt);
    position += text.lastIndexOf(0x0a) + 1;
    sent += lines;
    stream.write(message);
    while (sent - acknowledged >= window) await once(stream, 'data');
  }
  await file.close();
  while (acknowledged < sent) await once(stream, 'data');
  await once(stream.end(), 'status');
  client.close();
}

/** Writes a `LogBatch` of the complete lines in a text. `before`: how many lines were sent. */
function encodeBatch(
  text: Buffer,
  message: Buffer,
  before: number,
  startAt: number,
): { message: Buffer; lines: number } {
  let length = spoolField.copy(message);
  const put = (tag: number, value: number): void => {
    message[length++] = tag;
    let rest = value;
    for (; rest >= 128; rest = Math.floor(rest / 128)) message[length++] = (rest % 128) | 128;
    message[length++] = rest;
  };
  let lines = 0;
  for (
    let start = 0, end = text.indexOf(0x0a);
    end !== -1;
    start = end + 1, end = text.indexOf(0x0a, start)
  ) {
    const record = length;
    // These lines are long enough that a record's length always takes two bytes.
    length += 3;
    put(0x08, before + lines + 1);
    put(0x10, timeOfLine(startAt, before + lines));
    message.set(constantFields, length);
    length += constantFields.length;
    put(0x2a, end - start);
    message.set(new Uint8Array(text.buffer, text.byteOffset + start, end - start), length);
    length += end - start;
    const recordEnd = length;
    length = record;
    put(0x12, recordEnd - record - 3);
    length = recordEnd;
    lines += 1;
  }
  return { message: message.subarray(0, length), lines };
}
