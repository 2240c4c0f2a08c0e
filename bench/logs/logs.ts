import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { BenchFlags, BenchOptions } from '../shared/arguments.js';
import type { Figure, Measurement } from '../shared/report.js';
import { gzipFactor, type Measured, measurePeer, versionOf } from './peer.js';
import { searches } from './searches.js';
import { type MeasuredShoal, measureShoal } from './shoal.js';
import { startOfText, writeText } from './text.js';

const nodes = 4;

/** The sizes to measure, in GB. */
export function logSizes({ sizes }: BenchFlags): readonly number[] {
  return sizes ?? [0.1, 1, 10];
}

/** Stores and searches access logs in a controller, beside zstd with ripgrep on the same text. */
export async function compareLogs(options: BenchOptions): Promise<Measurement> {
  const figures: Figure[] = [];
  for (const gigabytes of logSizes(options)) {
    const directory = await mkdtemp(join(tmpdir(), 'shoal-logs-'));
    try {
      const ofSize = await measure(directory, gigabytes, (text) =>
        options.progress(`[${gigabytes} GB] ${text}`),
      );
      figures.push(...ofSize.map((figure) => ({ ...figure, name: `${gigabytes} GB: ${figure.name}` })));
    } finally {
      await rm(directory, { recursive: true, force: true });
    }
  }
  return {
    versions: { zstd: await versionOf('zstd'), ripgrep: await versionOf('rg') },
    setup: { nodes },
    figures,
  };
}

async function measure(
  directory: string,
  gigabytes: number,
  progress: (text: string) => void,
): Promise<Figure[]> {
  const bytes = gigabytes * 1e9;
  const startAt = startOfText(bytes / nodes);
  const files = Array.from({ length: nodes }, (_, index) => join(directory, `${index}.log`));
  progress('writing the text ...');
  let lines = 0;
  for (const [index, file] of files.entries())
    lines += await writeText(file, bytes / nodes, startAt, index * 1e8);
  const shoal = await measureShoal(directory, { files, lines, startAt }, progress);
  progress('zstd and ripgrep ...');
  const peer = await measurePeer(files);
  const beside = (name: string, unit: string, of: (measured: Measured) => number): Figure => {
    return {
      name,
      value: of(shoal),
      unit,
      ratio: { to: 'zstd', value: of(shoal) / of(peer), peer: of(peer) },
    };
  };
  return [
    {
      name: 'lines acknowledged',
      value: Math.round(lines / shoal.intakeSeconds),
      unit: '/s',
      least: 200_000,
    },
    { name: 'processor time for a line', value: (shoal.cpuSeconds / lines) * 1e6, unit: 'µs' },
    { ...beside('smaller than the text', 'times', (measured) => bytes / measured.bytes), least: 8 },
    { name: 'the same with gzip', value: await gzipFactor(files[0] ?? ''), unit: 'times' },
    ...searchFigures(shoal, peer, gigabytes),
    { name: 'histogram of all lines', value: shoal.histogramSeconds, unit: 's' },
    { name: 'slowest status while lines arrive', value: shoal.slowestSeconds.intake, unit: 's' },
    { name: 'slowest status during the searches', value: shoal.slowestSeconds.search, unit: 's' },
    { name: 'highest memory (RSS)', value: Math.round(shoal.peakBytes / 1e6), unit: 'MB' },
  ];
}

/** @throws Error if Shoal and ripgrep find different numbers of lines */
function searchFigures(shoal: MeasuredShoal, peer: Measured, gigabytes: number): Figure[] {
  return searches.map(({ name, aim }, index) => {
    const [ours, theirs] = [shoal.found[index], peer.found[index]];
    if (ours === undefined || ours.lines !== theirs?.lines) {
      throw new Error(`${name}: Shoal finds ${ours?.lines} lines, ripgrep ${theirs?.lines}`);
    }
    return {
      name: `${name} (${ours.lines} lines)`,
      value: ours.seconds,
      unit: 's',
      ratio: { to: 'ripgrep', value: ours.seconds / theirs.seconds, peer: theirs.seconds },
      ...(gigabytes === 1 && aim !== undefined && { aim }),
    };
  });
}
