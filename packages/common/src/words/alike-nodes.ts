import type { PlanNode } from '../api/views.js';
import { escapeText } from '../base/text/escape-text.js';

/** Nodes on which a plan changes the same. */
export interface AlikeNodes {
  /** Names, in the order of the plan. */
  readonly nodes: readonly string[];
  /**
   * What changes on each of them. If it differs in their names, addresses or the digests of files with these,
   * they are replaced by `{node}`, `{address}` and `{digest}`.
   */
  readonly plan: Omit<PlanNode, 'node'>;
}

/** Templates get digests of this form. A file that contains the node's name has another one on each node. */
const digest = /(?<!\w)[0-9a-f]{16}(?!\w)/g;

/** Groups the nodes of a plan that have the same changes, apart from their own names and addresses. */
export function groupAlike(nodes: readonly PlanNode[]): AlikeNodes[] {
  const groups: { nodes: string[]; plan: PlanNode }[] = [];
  const known = new Map<string, (typeof groups)[number]>();
  for (const node of nodes) {
    const general = generalized(node);
    const [exact, alike] = [keyOf(node), keyOf(general)];
    const same = known.get(exact);
    const group = same ?? known.get(alike) ?? { nodes: [], plan: node };
    if (group.nodes.length === 0) groups.push(group);
    else if (same === undefined) group.plan = general;
    group.nodes.push(node.node);
    for (const key of [exact, alike]) known.set(key, group);
  }
  return groups;
}

/** Identifies what changes on a node. */
function keyOf({ action, services, differences, note, refused }: PlanNode): string {
  const changes = differences.map(({ service, step, difference, problem }) => [
    service,
    step,
    changedLines(difference),
    problem,
  ]);
  return JSON.stringify([action, services, changes, note, refused]);
}

/** A unified diff without the unchanged lines around the changes, which may differ between nodes. */
function changedLines(difference: string): string {
  if (!difference.includes('\n+++ ')) return difference;
  return difference
    .split('\n')
    .filter((line) => line.startsWith('+') || line.startsWith('-'))
    .join('\n');
}

function generalized(node: PlanNode): PlanNode {
  const { node: name, address = '', differences, note, refused } = node;
  const general = (text: string): string => {
    const named = text.replaceAll(wordOf(name), '{node}').replaceAll(digest, '{digest}');
    return address === '' ? named : named.replaceAll(wordOf(address), '{address}');
  };
  return {
    ...node,
    note: general(note),
    refused: general(refused),
    differences: differences.map(({ difference, problem, ...rest }) => ({
      ...rest,
      difference: general(difference),
      problem: general(problem),
    })),
  };
}

/** Matches a name or address, but not as a part of a longer one: `node-1` isn't in `node-10`. */
function wordOf(text: string): RegExp {
  return new RegExp(`(?<![\\w-])${escapeText(text)}(?![\\w-])`, 'g');
}
