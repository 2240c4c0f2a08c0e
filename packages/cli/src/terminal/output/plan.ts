import { intendedWords, isLongText, listed, type Plan } from '@shoal/common';
import { blueprintLines, changeLines, diffText } from './changes.js';
import { creationLines } from './planned-creations.js';
import { plannedNodesText } from './planned-nodes.js';
import { placementText } from './planned-placement.js';
import { plannedRolloutText } from './planned-rollout.js';
import { type Palette, printable, warningText } from './text.js';

function secretLine({ name, services, isNew }: Plan['secrets'][number], paint: Palette): string {
  const secret = `secret ${printable(name)}`;
  return `${isNew ? paint.good(`+ ${secret}`) : paint.warn(`~ ${secret}`)}: new value (${services.map(printable).join(', ')})\n`;
}

/** One line for each warning. */
export function warningLines(warnings: readonly string[], paint: Palette): string {
  return warnings.map((warning) => `${warningText(warning, paint)}\n`).join('');
}

/** A plan in a few lines; empty if nothing changes. It has no values, because pipelines keep their output. */
export function planSummary(plan: Plan, paint: Palette): string {
  const line = (kind: string, word: string): string => {
    const paths = plan.changes.filter((change) => change.kind === kind).map(({ path }) => printable(path));
    return paths.length === 0 ? '' : `${word} ${listed(paths, 5)}\n`;
  };
  const lines = [
    line('added', paint.good('+')),
    line('changed', paint.warn('~')),
    line('removed', paint.bad('-')),
    creationLines(plan, paint),
    blueprintLines(plan.blueprints, paint),
    ...plan.secrets.map((secret) => secretLine(secret, paint)),
    portLines(plan),
    ...intendedWords(plan.rollout.intended).map((words) => `${printable(words)}\n`),
  ].join('');
  const touched = plan.nodes.filter(({ action }) => action !== 'same').length;
  return lines === '' ? '' : `This change affects ${touched} of ${plan.nodes.length} nodes:\n${lines}`;
}

function portLines({ ports = [] }: Plan): string {
  return ports.map((text) => `${printable(text)}.\n`).join('');
}

function isSameSpec(plan: Plan): boolean {
  return (
    plan.changes.length === 0 &&
    plan.create === undefined &&
    plan.text === '' &&
    plan.blueprints.length === 0 &&
    plan.secrets.length === 0
  );
}

/** Whether applying would change the stored spec, what it uses, or a node. */
export function wouldChange(plan: Plan): boolean {
  return !isSameSpec(plan) || plan.nodes.some(({ action }) => action !== 'same');
}

/**
 * A plan as text: changed values, blueprints and secrets, the rollout, and the nodes with the results of a
 * dry run (`onNodes`).
 */
export function planText(
  plan: Plan,
  paint: Palette,
  { onNodes = false }: { readonly onNodes?: boolean } = {},
): string {
  const touched = plan.nodes.filter((n) => n.action !== 'same');
  const base = plan.against;
  const unchecked = (plan.unchecked ?? []).map((text) => `A preview doesn't check ${text}.\n`).join('');
  const warnings =
    warningLines([...(plan.losses ?? []).map(({ text }) => text), ...plan.warnings], paint) + unchecked;
  if (!wouldChange(plan)) return `No changes: the nodes already run this spec.\n${warnings}`;
  return [
    // If the newest revision failed, the nodes run an earlier one.
    isSameSpec(plan)
      ? `No changes compared with ${base}, but not all nodes run it.\n`
      : `Changes compared with ${base}:\n`,
    plan.changes.some(({ kind, after }) => kind === 'changed' && isLongText(after))
      ? diffText(plan.text, paint)
      : changeLines(plan.changes, paint),
    creationLines(plan, paint),
    blueprintLines(plan.blueprints, paint),
    ...plan.secrets.map((s) => secretLine(s, paint)),
    portLines(plan),
    warnings,
    plan.placement === undefined ? '' : `\n${placementText(plan.placement, paint)}`,
    plannedRolloutText(plan.rollout),
    `\nNodes: ${touched.length} of ${plan.nodes.length} would change\n`,
    plannedNodesText(plan.nodes, paint, onNodes),
  ].join('');
}
