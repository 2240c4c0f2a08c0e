import type { ConsumerCalls } from '@shoal/common';
import type { NodeDirectory } from './node-directory.js';

/** What some nodes' load balancers have seen of consumers. */
export interface SeenConsumers {
  /** By consumer, ms since the epoch. Empty if a service was asked for. */
  readonly lastUses: ReadonlyMap<string, number>;
  /** Each node's own. */
  readonly calls: readonly ConsumerCalls[];
  readonly unreached: readonly string[];
}

/** Asks for the calls at one load balancer, or without `service` for the last uses. Never rejects. */
export async function askConsumerUse(
  nodes: Pick<NodeDirectory, 'connection'>,
  names: readonly string[],
  service = '',
): Promise<SeenConsumers> {
  const answers = await Promise.all(
    names.map((name) =>
      nodes
        .connection(name)
        ?.ask.request('consumerUse', { service })
        .then(({ json }) => JSON.parse(json) as unknown[])
        .catch(() => undefined),
    ),
  );
  const rows = answers.flatMap((answer) => answer ?? []);
  const lastUses = service ? [] : (rows as [string, number][]).sort((a, b) => a[1] - b[1]);
  return {
    lastUses: new Map(lastUses),
    calls: service ? (rows as ConsumerCalls[]) : [],
    unreached: names.filter((_, index) => answers[index] === undefined),
  };
}
