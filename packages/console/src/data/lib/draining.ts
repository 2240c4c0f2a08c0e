import type { DrainObstacle, NodeView } from '@shoal/common';
import { drainCovers } from '@shoal/common/words';

/** Describes a drained node. */
export interface DrainState {
  /**
   * True if an operator drained it: it stays drained until it is undrained. Otherwise, the node drains
   * for a change.
   */
  readonly isRequested: boolean;
  readonly title: string;
  /** May be empty. */
  readonly detail: string;
}

/** The services that a node drains, except those that an operator has stopped. */
export function drainingUnlessStopped({
  draining,
  services,
}: Pick<NodeView, 'draining' | 'services'>): string[] {
  return draining.filter((name) => !services.some(({ service, stopped }) => stopped && service === name));
}

/** Why a node is drained, and how far that has got. `obstacles`: default: unknown. undefined: it isn't. */
export function drainState(
  node: Pick<NodeView, 'draining' | 'drainAsked' | 'connected' | 'services'>,
  obstacles?: readonly DrainObstacle[],
): DrainState | undefined {
  const { draining, drainAsked, connected } = node;
  if (drainAsked.length === 0) {
    const changing = drainingUnlessStopped(node);
    if (changing.length === 0) return undefined;
    const cutOff = node.services.filter((one) => one.cutOff);
    if (cutOff.length > 0) {
      const detail = cutOff.map(({ service, warning }) => `${service}: ${warning}.`).join(' ');
      return { isRequested: false, title: 'This node can’t reach a primary.', detail };
    }
    const title = `Draining ${changing.join(', ')} for a change.`;
    return {
      isRequested: false,
      title,
      detail: 'Load balancers are asked to send no new requests there until the change is complete.',
    };
  }
  const isAll = drainAsked.includes('*');
  const requested = isAll ? node.services.map(({ service }) => service) : drainAsked;
  const what = isAll ? 'the node' : drainAsked.join(', ');
  const title = `Draining ${what}: load balancers are asked to send no new requests there.`;
  const unconfirmed = requested.filter((service) => !draining.includes(service));
  if (!connected)
    return {
      isRequested: true,
      title,
      detail: 'The node is offline. It will receive the change when it reconnects.',
    };
  if (unconfirmed.length > 0) {
    return {
      isRequested: true,
      title,
      detail: `The node hasn’t confirmed this yet for ${unconfirmed.join(', ')}.`,
    };
  }
  if (obstacles === undefined) return { isRequested: true, title, detail: '' };
  if (obstacles.length > 0) {
    const state = obstacles.every(({ isFinal }) => isFinal) ? 'Not verified' : 'Not drained yet';
    return { isRequested: true, title, detail: `${state}: ${obstacles.map(({ text }) => text).join('; ')}.` };
  }
  const subject = isAll ? 'The node is' : `${what} ${drainAsked.length === 1 ? 'is' : 'are'}`;
  return { isRequested: true, title: `${subject} drained. No requests arrive.`, detail: '' };
}

/** True if another node runs the service and is neither unhealthy nor drained. */
export function servedElsewhere(
  service: string,
  name: string,
  nodes: Iterable<Pick<NodeView, 'name' | 'member' | 'services' | 'draining' | 'drainAsked'>>,
): boolean {
  for (const node of nodes) {
    if (node.name === name || (node.member !== 'alive' && node.member !== 'suspect')) continue;
    if (drainCovers([...node.draining, ...node.drainAsked], service)) continue;
    const found = node.services.find((one) => one.service === service);
    if (found !== undefined && found.health !== 'unhealthy') return true;
  }
  return false;
}
