import type { TopologyInstance, TopologyVertex } from '@shoal/common';
import { formatNumber, formatRate } from '../../data/lib/format.js';
import type { IconName } from '../../ui/icon.js';
import { type Look, look, rolloutNodeLooks } from '../../ui/status.js';
import { healthLooks, memberLooks } from '../services/badges.js';

/** Most urgent first. */
export const healths = ['failing', 'affected', 'unknown', 'healthy'] as const;

const down = look('bad', 'down', 'down', 'Its visitors get no answer, or only errors');

/** How a card is marked. */
export function vertexLook({ health, isDown }: Pick<TopologyVertex, 'health' | 'isDown'>): Look {
  if (isDown) return down;
  return health === 'failing' ? { ...healthLooks.failing, word: 'cause' } : healthLooks[health];
}

export const kindLooks: Readonly<Record<TopologyVertex['kind'], { icon: IconName; word: string }>> = {
  entry: { icon: 'globe', word: 'entry point' },
  balancer: { icon: 'fork', word: 'balancer' },
  service: { icon: 'server', word: 'service' },
  database: { icon: 'database', word: 'database' },
  external: { icon: 'cloud', word: 'outside server' },
};

/** `1,000 entry points` */
export function groupName(kind: TopologyVertex['kind'], size: number): string {
  return `${formatNumber(size)} ${kindLooks[kind].word}s`;
}

/** `0.42/s`, `4.2/s`, `42/s`: further digits would only flicker. */
export function shortRate(perSecond: number): string {
  return formatRate(perSecond >= 100 ? perSecond : Number(perSecond.toPrecision(2)));
}

/** The most urgent fact about an instance: its fault, its part in a rollout, or its state. */
export function instanceLook({ health, state, rollout }: TopologyInstance): Look {
  const inRollout = rollout === undefined || rollout === 'untouched' ? undefined : rolloutNodeLooks[rollout];
  if (health === 'failing') {
    const word = rollout === 'failed' ? 'failed' : 'failing';
    return { ...healthLooks.failing, word: state === 'serving' ? word : state };
  }
  if (inRollout?.tone === 'busy' || inRollout?.tone === 'bad') return inRollout;
  if (state !== 'serving' && health !== 'affected') return memberLooks[state];
  const own = healthLooks[health];
  return { ...own, word: rollout === 'succeeded' ? 'updated' : (inRollout ?? own).word };
}

/** Adds up numbers by their key. */
export function addCounts(all: readonly TopologyVertex['counts'][]): Record<string, number> {
  const sums: Record<string, number> = {};
  for (const counts of all) {
    for (const [key, number] of Object.entries(counts)) sums[key] = (sums[key] ?? 0) + number;
  }
  return sums;
}

export function total(counts: TopologyVertex['counts']): number {
  return Object.values(counts).reduce((sum, number) => sum + number, 0);
}

/** How far the rollout has come in these services. undefined: none changes them. */
export function rolloutLook(members: readonly TopologyVertex[]): Look | undefined {
  const counts = addCounts(members.map(({ rollout }) => rollout ?? {}));
  const { succeeded = 0, failed = 0, undoing = 0, undone = 0, untouched = 0 } = counts;
  if (total(counts) === 0) return undefined;
  if (undoing > 0) return rolloutNodeLooks.undoing;
  if (failed > 0) return { ...rolloutNodeLooks.failed, word: 'rollout failed' };
  if (undone > 0) return rolloutNodeLooks.undone;
  const progress = `${succeeded} of ${total(counts)} updated`;
  return { ...rolloutNodeLooks[untouched > 0 ? 'untouched' : 'offered'], word: progress };
}
