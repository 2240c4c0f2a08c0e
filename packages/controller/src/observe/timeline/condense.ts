import { type EventView, listed, plainText } from '@shoal/common';
import type { EventContent, EventDraft } from './event-draft.js';

/** If the same happens on more nodes at once, it becomes one event. */
const mostNodes = 3;
/** If more events of a kind happen at once, they become one. */
const mostOfKind = 10;
/** How many nodes a text names. */
const namedNodes = 3;
/** Longest text of an event, in characters. */
const longestText = 500;

type Draft = EventDraft & Pick<EventContent, 'nodes'>;
type Group = readonly [Draft, ...Draft[]];

/** Merges similar events that happened at the same time, so that an outage doesn't flood the timeline. */
export function condense(drafts: readonly EventDraft[]): EventContent[] {
  const sameElsewhere = ({ kind, together }: Draft): string | undefined =>
    together === undefined ? undefined : `${kind} ${together(0)}`;
  const byNodes = mergeLarge(drafts, sameElsewhere, mostNodes, mergeNodes);
  return mergeLarge(byNodes, ({ kind }) => kind, mostOfKind, mergeKind).map(contentOf);
}

/**
 * Replaces each group of more than `most` drafts with the same key by one draft, at the place of its first.
 */
function mergeLarge(
  drafts: readonly Draft[],
  keyOf: (draft: Draft) => string | undefined,
  most: number,
  merge: (group: Group) => Draft,
): Draft[] {
  const groups = new Map<string, [Draft, ...Draft[]]>();
  const groupOf = new Map<Draft, Group>();
  for (const draft of drafts) {
    const key = keyOf(draft);
    if (key === undefined) continue;
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [draft]);
    else group.push(draft);
    groupOf.set(draft, groups.get(key) ?? [draft]);
  }
  return drafts.flatMap((draft) => {
    const group = groupOf.get(draft);
    if (group === undefined || group.length <= most) return [draft];
    return group[0] === draft ? [merge(group)] : [];
  });
}

function mergeNodes(group: Group): Draft {
  const nodes = nodesOf(group);
  const text = group[0].together?.(nodes.length) ?? group[0].text;
  return { ...common(group), nodes, text: `${text}: ${listed(nodes, namedNodes)}` };
}

function mergeKind(group: Group): Draft {
  const times = group.reduce((sum, draft) => sum + (draft.times ?? 1), 0);
  return { ...common(group), nodes: nodesOf(group), text: `${group[0].text}, and ${times - 1} more like it` };
}

function nodesOf(group: Group): readonly string[] {
  return [...new Set(group.flatMap(({ node, nodes }) => nodes ?? node ?? []))];
}

const severities: readonly EventView['severity'][] = ['critical', 'warning', 'info'];

/** The fields that all of these drafts share, and the highest severity. */
function common(group: Group): Omit<Draft, 'text'> {
  const [{ kind, service, by, link }] = group;
  const shared = <K extends 'service' | 'by' | 'link'>(key: K, value: Draft[K]): string | null =>
    group.every((draft) => draft[key] === value) ? (value ?? null) : null;
  return {
    kind,
    severity: severities.find((one) => group.some(({ severity }) => severity === one)) ?? 'info',
    service: shared('service', service),
    by: shared('by', by),
    link: shared('link', link),
  };
}

function contentOf(draft: Draft): EventContent {
  const { kind, severity, node, nodes = [], service, by, text, parts, link, failure } = draft;
  const [only] = nodes;
  return {
    kind,
    severity: severity ?? 'info',
    node: node ?? (nodes.length === 1 && only !== undefined ? only : null),
    service: service ?? null,
    by: by ?? null,
    text: plainText(text, longestText),
    ...(parts === undefined ? {} : { parts: { ...parts, what: plainText(parts.what, longestText) } }),
    link: link ?? null,
    ...(failure && { failure }),
    ...(nodes.length > 1 ? { nodes } : {}),
  };
}
