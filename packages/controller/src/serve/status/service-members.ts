import { drainCovers, type NodeView, type ServiceMember } from '@shoal/common';

/** Whether load balancers use a service on a node, and why not. */
export type MemberState = Pick<ServiceMember, 'state' | 'reason' | 'since'>;

/** The state of a service on a node that runs it, or should. */
export function memberState(node: NodeView, service: string): MemberState {
  const { name, address, connected, member, lastSeenAt } = node;
  const status = node.services.find((one) => one.service === service);
  if (node.status === 'down') {
    return { state: 'offline', reason: `Node ${name} can't be reached`, since: lastSeenAt };
  }
  if (status === undefined) return { state: 'missing', reason: whyMissing(node), since: null };
  if (connected && member === 'dead') {
    return { state: 'offline', reason: `Other nodes can't reach ${name} at ${address}`, since: null };
  }
  if (status.stopped) return { state: 'stopped', reason: 'Stopped by an operator', since: null };
  if (drainCovers(node.draining, service))
    return { state: 'draining', reason: whyDrained(node, service), since: null };
  if (status.health === 'unhealthy' || status.process === 'failed') {
    const reason = status.detail === '' ? 'The health check fails' : status.detail;
    return { state: 'unhealthy', reason, since: null };
  }
  return { state: 'serving', reason: '', since: status.startedAt };
}

function whyDrained({ drainAsked, status, failed }: NodeView, service: string): string {
  if (drainCovers(drainAsked, service)) return 'Drained by an operator';
  const isRefused = status === 'failed' && failed?.failure.service === service && !failed.failure.undone;
  return isRefused ? 'Its version was refused' : 'Being changed';
}

function whyMissing({ status, retry, failed }: NodeView): string {
  if (status === 'new') return 'The node has never connected';
  if (retry !== undefined) return `The node will try again: ${retry.message}`;
  if (status === 'converging') return 'The change is in progress';
  return failed === null ? 'Not rolled out yet' : `The change failed: ${failed.failure.message}`;
}
