import { type RolloutPolicy, type RolloutStrategy, rolloutStrategies, strategyWords } from '@shoal/common';
import { Option } from 'commander';

/** The `--strategy` option of commands that start a rollout. */
export function strategyOption(): Option {
  return new Option(
    '--strategy <strategy>',
    'Use this strategy for this rollout only; the spec stays unchanged',
  ).choices([...rolloutStrategies]);
}

/**
 * Describes the rollout of a restored revision in one line: `strategy canary from revision 16: waits for
 * promotion after node-1`. `chosen`: the strategy that the user chose instead.
 */
export function strategyLine(
  rollout: RolloutPolicy = {},
  revision: number,
  chosen?: RolloutStrategy | undefined,
): string {
  const { strategy: own = 'one-by-one' } = rollout;
  const strategy = chosen ?? own;
  const from =
    strategy === own ? `from revision ${revision}` : `as requested (revision ${revision} has ${own})`;
  return `strategy ${strategy} ${from}: ${wayOf(strategy, rollout)}\n`;
}

function wayOf(strategy: RolloutStrategy, { batch = '25%', canary = {} }: RolloutPolicy): string {
  switch (strategy) {
    case 'one-by-one':
    case 'all-at-once':
      return strategyWords(strategy);
    case 'batches':
      return `batches of ${countWords(batch)}`;
    case 'canary': {
      const { nodes = 1, promote = 'manual' } = canary;
      const first = typeof nodes === 'object' ? nodes.join(', ') : `the first ${countWords(nodes)}`;
      return promote === 'manual'
        ? `waits for promotion after ${first}`
        : `continues automatically after ${first} stayed healthy for ${promote}`;
    }
  }
}

function countWords(count: number | string): string {
  if (count === 1) return 'node';
  return typeof count === 'number' ? `${count} nodes` : `${count} of the nodes`;
}
