import { listed, plainText } from '@shoal/common';
import type { AlertCode, MeasuredCondition } from '../alert-codes.js';
import type { Facts } from '../facts.js';
import { percent } from '../percent.js';
import { sampleFacts } from '../sample-facts.js';
import type { AlertSettings } from '../settings.js';

/** Samples that are older don't start an alert, ms. The clocks of nodes may differ by minutes. */
const freshMs = 300_000;
/** An alert ends when this much less is used, so that it doesn't end and start again. */
const margin = 0.02;

/**
 * Nodes that are nearly out of disk or memory. `isActive`: whether there is such an alert about the node. It
 * doesn't end while the node is offline.
 */
export function hostsFull(
  { samples, nodes, now }: Pick<Facts, 'samples' | 'nodes' | 'now'>,
  { diskUsed, memoryUsed }: Pick<AlertSettings, 'diskUsed' | 'memoryUsed'>,
  isActive: (code: AlertCode, node: string) => boolean,
): readonly MeasuredCondition[] {
  const known = new Set(nodes.map(({ name }) => name));
  return samples.flatMap(({ node, at, values }): MeasuredCondition[] => {
    if (!known.has(node)) return [];
    const about = { subject: { kind: 'node', name: node }, nodes: [node] } as const;
    const limitOf = (code: AlertCode, limit: number): number => {
      if (isActive(code, node)) return limit - margin;
      return now - at > freshMs ? Number.POSITIVE_INFINITY : limit;
    };
    const conditions: MeasuredCondition[] = [];
    const host = sampleFacts(values);
    const disks = host.disks.filter(({ used }) => used >= limitOf('disk-nearly-full', diskUsed));
    if (disks.length > 0) {
      const full = disks.map(({ mount, used }) => `${plainText(mount, 100)} is ${percent(used)} full`);
      const text = `Node ${node}: disk ${listed(full, 3)}`;
      conditions.push({ ...about, code: 'disk-nearly-full', text });
    }
    if (host.memory >= limitOf('memory-nearly-full', memoryUsed)) {
      const text = `Node ${node} uses ${percent(host.memory)} of its memory`;
      conditions.push({ ...about, code: 'memory-nearly-full', text });
    }
    return conditions;
  });
}
