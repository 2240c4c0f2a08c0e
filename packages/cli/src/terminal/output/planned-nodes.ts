import { type AlikeNodes, groupAlike, type PlanNode } from '@shoal/common';
import { diffText } from './changes.js';
import { namedNodes } from './planned-rollout.js';
import { type Palette, printable } from './text.js';

type Planned = AlikeNodes['plan'];

function differenceText(d: PlanNode['differences'][number], paint: Palette): string {
  const text = diffText(d.difference.trimEnd(), paint).replace(/^/gm, '      ');
  const [refusal = '', ...said] = d.problem.trimEnd().split('\n');
  const words = said
    .filter((line) => !refusal.includes(line.trim()))
    .map((line) => `        ${printable(line)}\n`)
    .join('');
  const problem = refusal === '' ? '' : `      ${paint.bad('refused')}: ${printable(refusal)}\n${words}`;
  return `    ${paint.bold(`${d.service}/${d.step}`)}\n${d.difference === '' ? '' : `${text}\n`}${problem}`;
}

/** The text for a node, without its name. */
function nodeText(n: Planned, paint: Palette, isAsked: boolean): string {
  const services = n.services.length === 0 ? '' : ` (${n.services.join(', ')})`;
  const isTouched = isAsked && n.action !== 'same' && n.note === '' && n.differences.length === 0;
  const said = isTouched ? 'no differences on the host' : n.note;
  const refused =
    n.refused === ''
      ? ''
      : `    ${paint.bad('refused this earlier')}: ${printable(n.refused).trimEnd().replaceAll('\n', '\n      ')}\n`;
  const differences = n.differences.map((d) => differenceText(d, paint)).join('');
  return `${n.action}${services}${said === '' ? '' : `  ${paint.dim(said)}`}\n${refused}${differences}`;
}

/** Whether the node would refuse the change, or has refused it before. */
export function isRefused({ refused, differences }: Planned): boolean {
  return refused !== '' || differences.some(({ problem }) => problem !== '');
}

/** One line for each service with this action, which is hard to find among long diffs. */
function actionLines(nodes: readonly PlanNode[], action: 'restart' | 'reload'): string[] {
  const byService = new Map<string, Set<string>>();
  for (const { node, differences } of nodes)
    for (const { service } of differences.filter((d) => d.action === action))
      byService.set(service, (byService.get(service) ?? new Set<string>()).add(node));
  return [...byService].map(
    ([service, names]) => `Would ${action} ${printable(service)} on ${namedNodes([...names])}\n`,
  );
}

/**
 * The planned changes by node. Nodes with the same changes are grouped, and refusals come first. `isAsked`:
 * the nodes did a dry run.
 */
export function plannedNodesText(nodes: readonly PlanNode[], paint: Palette, isAsked: boolean): string {
  const changes = groupAlike(nodes)
    .toSorted((a, b) => Number(isRefused(b.plan)) - Number(isRefused(a.plan)))
    .map((group) => `  ${namedNodes(group.nodes)}: ${nodeText(group.plan, paint, isAsked)}`)
    .join('');
  const summary = [...actionLines(nodes, 'restart'), ...actionLines(nodes, 'reload')].join('');
  return summary === '' || nodes.some(isRefused) ? changes : `${changes}\n${summary}`;
}

/** What would restart or reload, without diffs. If nodes would refuse the change, only that. */
export function nodesSummary(nodes: readonly PlanNode[], paint: Palette): string {
  const refusals = nodes.filter(isRefused).map(({ differences, ...node }) => ({
    ...node,
    differences: differences
      .filter(({ problem }) => problem !== '')
      .map((one) => ({ ...one, difference: '' })),
  }));
  if (refusals.length > 0) return plannedNodesText(refusals, paint, true);
  const unasked = nodes
    .filter(({ action, note }) => action !== 'same' && note !== '')
    .map(({ node }) => node);
  const lines = [
    ...actionLines(nodes, 'restart'),
    ...actionLines(nodes, 'reload'),
    ...(unasked.length > 0 ? [`No dry run on ${namedNodes(unasked)}\n`] : []),
  ];
  return lines.join('') || 'Nothing would restart or reload\n';
}
