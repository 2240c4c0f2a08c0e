import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createLogger, createRedactor, noRedactor } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import type { Test } from 'tap';
import { t } from 'tap';
import { contentDifference } from '../converge/files/file-difference.js';
import type { RenderedFile, RenderedService } from '../converge/model/rendered.js';
import { validateFile } from '../converge/steps/staging.js';
import { absolutePath } from '../converge/template/values.js';
import { expandRecord, type SpooledLine, type SpooledLog } from '../observe/blocks/spooled-lines.js';
import { LogCollector } from '../observe/log-collector.js';
import type { Spool } from '../observe/spool/spool.js';
import { LineSplitter, maxLineBytes, type SplitLine } from './line-splitter.js';
import { StepError } from './step-error.js';

const value = 'Q7ZK+W4XJ+V9BQ+H2GY+K6PD+M3RF+T8LC+N5SA+';
const { text: redact } = createRedactor([{ name: 'key', value }]);

/** Checks that no three consecutive characters of the value are left. */
function revealsNothing(t: Test, text: string): void {
  const parts = Array.from({ length: value.length - 2 }, (_, at) => value.slice(at, at + 3));
  const left = parts.filter((part) => redact(text).includes(part));
  t.strictSame(left, [], redact(text).slice(-200));
}

t.test('a shortened difference never ends with a part of a secret', async (t) => {
  const directory = t.testdir();
  for (let shift = 0; shift < value.length; shift += 3) {
    const path = join(directory, 'conf'.padEnd(4 + shift, 'f'));
    const content = `${value}\n`.repeat(800);
    const step = { type: 'file', id: 'conf', path, content, mode: 0o644, notify: null } as const;
    const difference = await contentDifference(step, undefined, false);
    t.match(difference, /\[diff truncated\]$/);
    t.ok(difference.length > 15_000 && difference.length < 16_500, `${difference.length} characters`);
    revealsNothing(t, difference);
  }
});

t.test('the output in an error never starts with a part of a secret', async (t) => {
  for (let shift = 0; shift < value.length; shift += 3) {
    const lines = Array.from({ length: 19 }, () => `${value} `.repeat(6));
    const { output } = new StepError('no', [...lines, 'x'.repeat(shift)]);
    t.ok(output.length > 3000 && output.length <= 4000, `${output.length} characters`);
    revealsNothing(t, output);
  }
  const long = new StepError('no', ['before', `${value} `.repeat(200), 'after']);
  t.equal(long.output, 'before\n[line of 8200 characters omitted]\nafter');
});

t.test('a validation error contains no part of a secret', async (t) => {
  const line = `error: ${'x'.repeat(270)}${value.repeat(10)}`;
  const file: RenderedFile = {
    type: 'file',
    id: 'conf',
    path: '/etc/conf',
    content: '',
    mode: 0o644,
    notify: null,
  };
  const step = { ...file, validate: { words: [], render: async () => ['checker'] } };
  const run = async () => ({ code: 1, signal: null, missing: false, timedOut: false, lines: [line] });
  const refused = validateFile(
    { steps: [step] } as unknown as RenderedService,
    step,
    {},
    { run, output: () => {} },
  );
  const message = await refused.then(String, String);
  t.match(message, /the new \/etc\/conf is invalid: checker exited with 1/);
  revealsNothing(t, message);
});

t.test('an error about an invalid path contains no part of a secret', async (t) => {
  try {
    absolutePath(`${'x'.repeat(180)}${value}`);
    t.fail('it was taken');
  } catch (thrown) {
    revealsNothing(t, String(thrown));
  }
});

t.test('a long line is not split within a secret', async (t) => {
  const redactor = createRedactor([{ name: 'key', value }]);
  for (let shift = -value.length; shift <= 1; shift += 4) {
    const text = `${'x'.repeat(maxLineBytes + shift)}${value}${'y'.repeat(100)}`;
    const lines: string[] = [];
    const splitter = new LineSplitter({ splitBetween: () => redactor });
    const take = (found: readonly (SplitLine | undefined)[]) =>
      lines.push(...found.flatMap((line) => line?.text ?? []));
    for (let at = 0; at < text.length; at += 40_000)
      take(splitter.push(Buffer.from(text.slice(at, at + 40_000))));
    t.equal(splitter.pendingBytes + lines.join('').length, text.length, 'no byte is missing');
    take([splitter.flush()]);
    t.equal(lines.join(''), text);
    t.ok(lines.every((line) => line.length <= maxLineBytes));
    for (const line of lines) revealsNothing(t, line);
  }
  const long = 'S'.repeat(maxLineBytes + 10);
  const all = createRedactor([{ name: 'long', value: long }]);
  const splitter = new LineSplitter({ splitBetween: () => all });
  const pieces = splitter.push(Buffer.from(`${long}\n`)).map(({ text }) => text);
  t.equal(pieces.join(''), long, 'a secret that is longer than a line is split');
});

t.test('the rest of a long line is cut off', (t) => {
  const splitter = new LineSplitter({ offset: 100, limit: 8 });
  t.strictSame(splitter.push(Buffer.from('ab')), []);
  t.strictSame(splitter.push(Buffer.from('cd\nefghijklmnop')), [{ text: 'abcd', end: 105 }]);
  t.strictSame(splitter.push(Buffer.from('qrst')), []);
  t.strictSame(splitter.push(Buffer.from('\nü\n')), [
    { text: 'efghijkl', end: 122, isCut: true },
    { text: 'ü', end: 125 },
  ]);
  t.strictSame(
    splitter.push(Buffer.from('1234567üx\n')),
    [{ text: '1234567', end: 136, isCut: true }],
    'no partial character',
  );
  t.equal(splitter.flush(), undefined);
  splitter.push(Buffer.from('end'));
  t.strictSame(splitter.flush(), { text: 'end', end: 139 });
  t.end();
});

t.test('a line that is split keeps all of its characters', (t) => {
  const splitter = new LineSplitter({ limit: 8, splitBetween: () => noRedactor });
  const lines = splitter.push(Buffer.from('1234567üx€€€\n'));
  t.strictSame(lines, [
    { text: '1234567', end: 7 },
    { text: 'üx€', end: 13 },
    { text: '€€', end: 20 },
  ]);
  t.end();
});

t.test('a log line that is cut off never ends with a part of a secret', async (t) => {
  const directory = t.testdir();
  const secrets = createRedactor([{ name: 'key', value }]);
  const lines = [-value.length, -20, -1, 0].map(
    (shift) => `${'x'.repeat(maxLineBytes + shift)}${value}${'y'.repeat(99)}`,
  );
  const file = join(directory, 'log');
  writeFileSync(file, `${lines.join('\n')}\n`);
  const stored: SpooledLine[] = [];
  const spool: Partial<Spool<SpooledLog>> = {
    append: async (entries) => {
      const lines = entries.flatMap(({ payload }) => expandRecord({ sequence: 0, payload }));
      stored.push(...lines.map(({ payload }) => payload));
    },
    mark: async () => undefined,
    positions: new Map(),
    createdAt: 0,
  };
  const collector = new LogCollector({
    spool: spool as Spool<SpooledLog>,
    logger: createLogger({ name: 'test', level: 'silent' }),
    redactor: () => secrets,
  });
  t.teardown(() => collector.stop());
  await collector.update([{ service: 'web', logs: [{ source: 'log', file }], metrics: [] }]);
  await until('the lines', () => stored.length === lines.length);
  for (const { l } of stored) {
    revealsNothing(t, l);
    t.ok(l.length > maxLineBytes - value.length - 20);
  }
});
