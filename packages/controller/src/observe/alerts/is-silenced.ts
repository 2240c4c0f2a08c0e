import type { SilenceTarget } from '@shoal/common';
import type { Condition } from '../../records/feature/condition.js';
import { harmfulCodes } from './incidents/with-incidents.js';

function isOnly(name: string, names: readonly string[] = []): boolean {
  return names.length > 0 && names.every((one) => one === name);
}

function covers({ node, service, alert }: SilenceTarget, condition: Condition): boolean {
  const { code, subject, backendNodes, notice, incident } = condition;
  const isAbout = (kind: string, name: string) => subject.kind === kind && subject.name === name;
  const nodes = incident?.nodes ?? (code === 'backend-down' ? backendNodes : condition.nodes);
  const services = incident ? [incident.service ?? ''] : condition.services;
  if (alert !== undefined && alert !== code && alert !== notice?.code) return false;
  if (service !== undefined && !isAbout('service', service) && !isOnly(service, services)) return false;
  // Several lost nodes are one incident, which has the first of them as its subject.
  if (node !== undefined && !isOnly(node, nodes) && (incident || !isAbout('node', node))) return false;
  // Planned work should cost no request, so errors are news unless the silence names them or their service.
  const isHarmful = incident?.isHarmful || harmfulCodes.includes(code);
  return !isHarmful || service !== undefined || harmfulCodes.includes(alert ?? '');
}

/** Whether one of the silences covers all that the condition is about. */
export function isSilenced(condition: Condition, silences: readonly SilenceTarget[]): boolean {
  return silences.some((silence) => covers(silence, condition));
}
