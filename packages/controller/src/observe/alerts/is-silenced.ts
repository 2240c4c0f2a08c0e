import type { SilenceTarget } from '@shoal/common';
import type { Condition } from '../../records/feature/condition.js';

/** Work on one node should cost no request, so these are news even then. */
const harmVisitors: readonly string[] = ['errors-high', 'client-errors-high', 'change-bad'];

function isOnly(name: string, names: readonly string[] = []): boolean {
  return names.length > 0 && names.every((one) => one === name);
}

function covers({ node, service, alert }: SilenceTarget, condition: Condition): boolean {
  const { subject, nodes, backendNodes, services, notice } = condition;
  const isAbout = (kind: string, name: string) => subject.kind === kind && subject.name === name;
  const onNode = (name: string) =>
    isAbout('node', name) || isOnly(name, condition.code === 'backend-down' ? backendNodes : nodes);
  if (alert !== undefined && alert !== condition.code && alert !== notice?.code) return false;
  if (service !== undefined && !isAbout('service', service) && !isOnly(service, services)) return false;
  if (node === undefined) return true;
  return onNode(node) && ((service ?? alert) !== undefined || !harmVisitors.includes(condition.code));
}

/** Whether one of the silences covers all that the condition is about. */
export function isSilenced(condition: Condition, silences: readonly SilenceTarget[]): boolean {
  return silences.some((silence) => covers(silence, condition));
}
