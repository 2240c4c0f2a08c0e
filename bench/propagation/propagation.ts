import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { BenchOptions } from '../shared/arguments.js';
import { type BenchFlags, partsOf, UsageError } from '../shared/arguments.js';
import type { Figure, Measurement } from '../shared/report.js';
import { etcdVersion } from './etcd.js';
import { figuresOf } from './figures.js';
import { measureEtcd } from './measure-etcd.js';
import { measureFloor } from './measure-floor.js';
import { measureShoal } from './measure-shoal.js';
import { measureOneService, measureQueue } from './one-service.js';
import { workerCount } from './workers.js';

/** A change on all nodes, compared with etcd; a change of one service beside others; and a full queue. */
export const propagationParts = ['all-nodes', 'one-service', 'queue'] as const;

/** The numbers of nodes to measure. Throws UsageError if the options make no sense. */
export function sizesOf({ links, nodes }: BenchFlags): readonly number[] {
  if (links !== undefined && nodes !== undefined) throw new UsageError('use --links or --nodes, not both');
  const sizes = links ?? [nodes ?? 1000];
  if (Math.min(...sizes) >= workerCount) return sizes;
  throw new UsageError(`the benchmark needs at least ${workerCount} nodes`);
}

/** How long a change takes to all nodes: commit to acknowledgment over the agents' own links, beside watches of one key in etcd. */
export async function propagation(options: BenchOptions): Promise<Measurement> {
  const commits = options.trials ?? 6;
  // Agents report every 30 s.
  const idleSeconds = options.seconds ?? 30;
  const parts = partsOf(options, propagationParts);
  const root = await mkdtemp(join(tmpdir(), 'shoal-propagation-'));
  const figures: Figure[] = [];
  let manifestBytes = 0;
  try {
    for (const nodes of new Set(parts.includes('all-nodes') ? sizesOf(options) : [])) {
      const directory = join(root, String(nodes));
      await mkdir(directory);
      const progress = (text: string): void => options.progress(`[${nodes}] ${text}`);
      const input = { directory, nodes, commits, progress };
      const shoal = await measureShoal({ ...input, idleSeconds });
      manifestBytes = shoal.manifestBytes;
      const etcd = await measureEtcd(input, manifestBytes);
      figures.push(...figuresOf(nodes, shoal, etcd, await measureFloor(input)));
    }
    if (parts.includes('one-service'))
      figures.push(...(await measureOneService(root, options.trials ?? 20, options.progress)));
    if (parts.includes('queue')) figures.push(...(await measureQueue(root, options.progress)));
  } finally {
    await rm(root, { recursive: true, force: true });
  }
  return {
    versions: { etcd: etcdVersion() },
    setup: {
      "the controller's Node.js": 'packaged',
      commits,
      'idle (s)': idleSeconds,
      'manifest (bytes)': manifestBytes,
      'client processes': workerCount,
    },
    figures,
  };
}
