import type { ConsumerCalls } from '@shoal/common';
import type { NodeDirectory } from './node-directory.js';

type Nodes = Pick<NodeDirectory, 'connection'>;

interface Answers<Row> {
  /** Those of all nodes. */
  readonly rows: readonly Row[];
  readonly unreached: readonly string[];
}

/** What consumers have called at a load balancer, by node. Never rejects. */
export function askCalls(
  nodes: Nodes,
  names: readonly string[],
  service: string,
): Promise<Answers<ConsumerCalls>> {
  return ask(nodes, names, service);
}

/** When each node has last seen each consumer, in ms since the epoch. Never rejects. */
export function askLastUses(nodes: Nodes, names: readonly string[]): Promise<Answers<[string, number]>> {
  return ask(nodes, names, '');
}

async function ask<Row>(nodes: Nodes, names: readonly string[], service: string): Promise<Answers<Row>> {
  const answers = await Promise.all(
    names.map((name) =>
      nodes
        .connection(name)
        ?.ask.request('consumerUse', { service })
        .then(({ json }) => JSON.parse(json) as Row[])
        .catch(() => undefined),
    ),
  );
  return {
    rows: answers.flatMap((answer) => answer ?? []),
    unreached: names.filter((_, index) => answers[index] === undefined),
  };
}
