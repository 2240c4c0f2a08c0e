import {
  type ClusterEvent,
  evidenceWords,
  getOrAdd,
  listed,
  type RolloutView,
  type ServiceView,
  type StepEventView,
} from '@shoal/common';
import {
  createProgress,
  rolloutText,
  seconds,
  stepLine,
  stepParts,
  undoCommand,
  watchText,
} from './rollout.js';
import { diffFilter, phaseFilter } from './step-filters.js';
import { type Palette, printable } from './text.js';

/** After this long without a line, the newest step is shown, in ms. */
const slowMs = 5000;
/** A step that has been shown is repeated after this long, in ms. */
const repeatMs = 30_000;
const mostProofs = 3;

/** The progress of a rollout in few lines. Both functions return what to print now. */
export interface BriefProgress {
  event(event: ClusterEvent, now: number): string;
  /** What is going on, if nothing has been printed for a while. */
  tick(now: number): string;
}

/** Prints a line for each node, and the diffs of files. For the deploy of a service, it prints its phases instead. */
export function createBriefProgress(paint: Palette, startedAt: number, deployed?: string): BriefProgress {
  const nodeLines = createProgress(paint, { onlyEnds: true });
  const filter = deployed === undefined ? diffFilter(paint) : phaseFilter(paint, deployed);
  let working: readonly string[] = [];
  let newest: StepEventView | undefined;
  let shown: StepEventView | undefined;
  let printedAt = startedAt;

  const step = (event: StepEventView): string => {
    if (filter.explainsWait(event)) newest = event;
    else if (event.node === newest?.node && event.service === newest.service) newest = undefined;
    return filter.step(event);
  };
  const rollout = (view: RolloutView): string => {
    working = (view.notice?.code === 'rollout-on-hold' ? [] : view.nodes)
      .filter(({ status }) => status === 'offered' || status === 'undoing')
      .map(({ node }) => node);
    return filter.rollout(view) + nodeLines(view);
  };
  return {
    event(event, now) {
      const text =
        event.type === 'step' ? step(event.event) : event.type === 'rollout' ? rollout(event.rollout) : '';
      if (text !== '') printedAt = now;
      return text;
    },
    tick(now) {
      const current = newest !== undefined && working.includes(newest.node) ? newest : undefined;
      const isNews = current !== undefined && current !== shown;
      if (working.length === 0 || now - printedAt < (isNews ? slowMs : repeatMs)) return '';
      [printedAt, shown] = [now, current];
      if (!isNews) return `${paint.dim(`  still waiting for ${listed(working, 5)}`)}\n`;
      return stepLine({ ...current, text: stepParts(current).head }, paint);
    },
  };
}

/** Evidence that needs attention, once for all nodes that have the same. */
function doubts({ nodes }: RolloutView, paint: Palette): string {
  const found = new Map<string, string[]>();
  for (const { node, evidence = [] } of nodes)
    for (const one of evidence) {
      const warning = one.warning === undefined ? [] : [`${one.service}: warning: ${one.warning}`];
      for (const text of [...(one.verified ? [] : [evidenceWords(one)]), ...warning])
        found.set(text, [...(found.get(text) ?? []), node]);
    }
  return [...found]
    .map(([text, names]) => `${paint.warn(printable(`${text} (${listed(names, 3)})`))}\n`)
    .join('');
}

/** What shows that a service's release is good. Figures differ between nodes, so only the first few are listed. */
function proofs({ nodes }: RolloutView, service: string): string {
  const found = new Map<string, string[]>();
  for (const { node, evidence = [] } of nodes)
    for (const one of evidence)
      if (one.verified && one.service === service) getOrAdd(found, one.text, () => []).push(node);
  const lines = [...found].map(([text, names]) => `${service}: verified on ${listed(names, 3)}: ${text}`);
  const others = [...found.values()].slice(mostProofs).flat();
  return [
    ...lines.slice(0, mostProofs),
    ...(others.length > 0 ? [`${service}: verified on ${listed(others, 3)}`] : []),
  ]
    .map((line) => `${printable(line)}\n`)
    .join('');
}

/** The service of a `shoal deploy`. */
export interface Deploy {
  readonly service: string;
  /** A whole spec was applied with it. */
  readonly withSpec: boolean;
}

/** The end of a rollout that succeeded: what needs attention, the addresses of the changed services, and how to undo it. */
export function briefRolloutText(
  rollout: RolloutView,
  services: readonly Pick<ServiceView, 'name' | 'addresses' | 'publicAddresses' | 'isClosed'>[],
  paint: Palette,
  deploy?: Deploy,
): string {
  const { revision, from, message, nodes } = rollout;
  const summary = [
    `revision ${revision}: ${paint.good('succeeded')} in ${seconds(rollout)}\n`,
    message === '' ? '' : `${printable(message)}\n`,
    deploy === undefined ? '' : proofs(rollout, deploy.service),
    doubts(rollout, paint),
    watchText(rollout, paint),
  ];
  const at = (words: string, addresses: readonly string[] = [], more = '') =>
    addresses.length === 0 ? '' : `${words} at ${printable(listed(addresses, 3))}${more}\n`;
  const isAlone = deploy?.withSpec === false;
  // Beside other rollouts, the last change in the cluster may be somebody else's.
  const undo = isAlone
    ? `shoal undo ${deploy.service}`
    : rollout.isPartial && rollout.services?.length
      ? undoCommand(rollout)
      : 'shoal undo';
  const deployed = services.find(({ name }) => name === deploy?.service);
  return [
    ...(nodes.some(({ failure }) => failure !== null) ? [rolloutText(rollout, paint)] : summary),
    at(`Visitors reach ${deployed?.name}`, deployed?.publicAddresses),
    ...services.map(({ name, addresses, publicAddresses = [], isClosed }) => {
      // Keycloak's own address is that of its load balancer.
      const isPrivate = isClosed && !publicAddresses.includes(addresses?.[0] ?? '');
      return at(`${name} is`, addresses, isPrivate ? ' (closed to undeclared clients)' : '');
    }),
    from === 0 ? '' : `To undo it: ${undo}\n`,
  ].join('');
}
