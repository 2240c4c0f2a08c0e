import { type LogBatch, services } from '@shoal/common';
import { seededRandom } from '@shoal/gossip/sim';
import t from 'tap';
import { textOf } from '../../observe/telemetry/log-line.js';
import { decodeLogBatch } from './decode-log-batch.js';

const { requestSerialize, requestDeserialize } = services().Link.service.ShipLogs;
const random = seededRandom(21);
const below = (count: number): number => Math.floor(random() * count);
const texts = ['', 'web', 'wet', 'é', '\xe9t', '🐟', 'a\nb', 'x'.repeat(200)];
const text = (): string => texts[below(texts.length)] ?? '';

function randomBatch(): LogBatch {
  const records = Array.from({ length: below(6) }, () => ({
    sequence: 2 ** below(53) - 1,
    atMs: below(2) * 1_800_000_000_123,
    service: text(),
    source: text(),
    line: text(),
    parser: text(),
    fields: Object.fromEntries(Array.from({ length: below(3) }, () => [text(), text()])),
  }));
  const blocks = records.slice(below(6)).map(({ sequence, atMs, line, ...names }) => ({
    ...names,
    firstSequence: sequence,
    text: Buffer.from(line),
    textBytes: below(2 ** 20),
    timesMs: [atMs, atMs + 1].slice(below(3)),
    lineCounts: [1, 300].slice(below(3)),
  }));
  return { spoolId: text(), records, blocks };
}

t.test('batches are decoded as the library decodes them, also with fields of later versions', async (t) => {
  const later = Buffer.from([0x78, 0x81, 0x01, 0x7a, 1, 0, 0x7d, 0, 0, 0, 0, 0x79, 0, 0, 0, 0, 0, 0, 0, 0]);
  for (let round = 0; round < 200; round += 1) {
    const message = Buffer.concat([later, requestSerialize(randomBatch()), requestSerialize(randomBatch())]);
    const { spoolId, records, blocks } = decodeLogBatch(Buffer.from(message));
    const decoded = records.map((record) => ({ ...record, line: textOf(record.line) }));
    const expected = requestDeserialize(message);
    const plain = expected.records.map(({ sequence, atMs, service, source, line, fields, parser }) => {
      return { sequence, atMs, service, source, line, fields, parser };
    });
    t.same(
      { spoolId, decoded, blocks },
      { spoolId: expected.spoolId, decoded: plain, blocks: expected.blocks },
    );
  }
});

t.test('a damaged batch is decoded or refused, and nothing outside of it is read', async (t) => {
  const outcomes = new Set<string>();
  for (let round = 0; round < 5000; round += 1) {
    const whole = Buffer.from(requestSerialize(randomBatch()));
    const message = whole.subarray(0, whole.length - below(2));
    if (message.length > 0) message[below(message.length)] = below(256);
    try {
      const lines = decodeLogBatch(message).records.map(({ line }) => line);
      const isInside = lines.every(
        (line) =>
          typeof line === 'string' || (line.data === message && line.start + line.length < message.length),
      );
      outcomes.add(isInside ? 'decoded' : 'outside');
    } catch (thrown) {
      outcomes.add(/batch of log lines/.test(String(thrown)) ? 'refused' : String(thrown));
    }
  }
  t.same([...outcomes].sort(), ['decoded', 'refused']);
});
