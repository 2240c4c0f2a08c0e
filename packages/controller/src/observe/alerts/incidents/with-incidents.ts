import { type Condition, type Incident, keyOf } from '../../../records/feature/condition.js';
import type { Fault } from '../../causes/causes.js';
import { alertCodes } from '../alert-codes.js';

/** The alerts that a fault can explain. */
export const symptomCodes: readonly string[] = [
  'node-down',
  'errors-high',
  'client-errors-high',
  'backend-down',
  'node-unhealthy',
  'latency-high',
];

/** With these, requests fail. */
export const harmfulCodes: readonly string[] = ['errors-high', 'client-errors-high', 'change-bad'];

const mostConsequences = 10;

type Name = Pick<Condition, 'code' | 'subject'>;

function serviceOf({ notice: { subject }, services: [first] }: Fault): string | null {
  if (subject.kind === 'node') return null;
  return subject.kind === 'service' ? subject.name : (first ?? null);
}

function incidentOf(fault: Fault, symptoms: readonly Condition[]): Incident {
  const { notice, what, reason, nodes, visitors, remedy } = fault;
  const service = serviceOf(fault);
  const isHarmful =
    visitors?.errorShare !== undefined || symptoms.some(({ code }) => harmfulCodes.includes(code));
  const isSlow = notice.code === 'instances-slow' || notice.code === 'latency-high';
  const measured = symptoms.find(({ code, subject }) => code === 'errors-high' && subject.name === service);
  const own = keyOf(notice);
  return {
    place: service === null ? `node ${notice.subject.name}` : `${isSlow ? 'slow' : 'service'} ${service}`,
    severity: isHarmful ? 'critical' : notice.severity,
    what,
    reason,
    service,
    nodes,
    services: [...fault.services, ...fault.affectedServices],
    // Clients can reach a service without a load balancer.
    visitors: visitors?.text ?? (isHarmful ? 'Clients get errors' : ''),
    isHarmful,
    errorShares: { own: fault.errorShare ?? measured?.errorShare ?? 0, visitors: visitors?.errorShare ?? 0 },
    consequences: symptoms
      .filter((symptom) => keyOf(symptom) !== own)
      .slice(0, mostConsequences)
      .map(({ text }) => text),
    actions: [...(remedy ? [remedy] : []), ...notice.actions],
  };
}

/** Whether people should hear of it. `open`: the incidents of the active alerts. */
function isNews(
  { notice }: Fault,
  incident: Incident,
  hasSymptoms: boolean,
  open: readonly Incident[],
): boolean {
  const { code, severity, subject } = notice;
  // The figures of an incident that has just ended still show its errors.
  if (code === 'service-interrupted')
    return hasSymptoms && !open.some(({ services }) => services.includes(subject.name));
  // An operator has asked for these: a stop, and the end of a drained node.
  if (code === 'service-stopped' || (subject.kind === 'node' && severity !== 'critical'))
    return incident.isHarmful;
  // A failed rollout has an alert of its own.
  return hasSymptoms || (severity === 'critical' && subject.kind !== 'rollout');
}

/** The code of the measured alert that has the same meaning as a cause. */
const measuredCodes: Readonly<Record<string, string>> = {
  'instances-errors': 'errors-high',
  'instances-hanging': 'errors-high',
  'instances-slow': 'latency-high',
  'instances-unreachable': 'backend-down',
};

/** The possible names of its alert, the best first. Programs route by the codes of symptoms, so those are preferred. */
function namesOf({ notice, nodes }: Fault, { service }: Incident, symptoms: readonly Condition[]): Name[] {
  if (service === null) return [{ code: 'node-down', subject: notice.subject }];
  const subject = { kind: 'service', name: service } as const;
  const own = { code: notice.code, subject };
  if (notice.code === 'instances-unhealthy')
    return [{ code: 'node-unhealthy', subject: { kind: 'node', name: nodes[0] ?? '' } }, own];
  if (notice.code in alertCodes) return [own];
  const fails = symptoms.some(({ code }) => code === 'errors-high');
  return [{ code: measuredCodes[notice.code] ?? (fails ? 'errors-high' : 'backend-down'), subject }, own];
}

/**
 * Adds a condition for each fault, and marks those that it explains. `active`: the conditions of the active alerts, with
 * their last incidents. An incident keeps the code and subject of its alert, because receivers identify it by them.
 */
export function withIncidents(
  conditions: readonly Condition[],
  faults: readonly Fault[],
  active: readonly Condition[],
): Condition[] {
  const measured = new Map(conditions.map((condition) => [keyOf(condition), condition]));
  const candidates = conditions.filter(({ code }) => symptomCodes.includes(code));
  const open = active.flatMap(({ incident }) => incident ?? []);
  const reserved = new Map(active.flatMap((one) => (one.incident ? [[keyOf(one), one.incident.place]] : [])));
  const places = new Set(faults.map((fault) => incidentOf(fault, []).place));
  const incidents = new Map<string, Condition>();
  const explained = new Set<Condition>();
  for (const fault of faults) {
    const symptoms = candidates.filter((condition) => fault.explains(condition));
    for (const symptom of symptoms) explained.add(symptom);
    const incident = incidentOf(fault, symptoms);
    const isKnown = incidents.values().some((other) => other.incident?.place === incident.place);
    if (isKnown || !isNews(fault, incident, symptoms.length > 0, open)) continue;
    const isFree = (name: Name) =>
      !incidents.has(keyOf(name)) && !places.has(reserved.get(keyOf(name)) ?? '');
    const name =
      active.find((one) => one.incident?.place === incident.place) ??
      namesOf(fault, incident, symptoms).find(isFree);
    if (name === undefined) continue;
    const { code, subject } = name;
    const own = { code, subject, text: incident.what, nodes: incident.nodes, isOnlyIncident: true };
    incidents.set(keyOf(name), { ...(measured.get(keyOf(name)) ?? own), incident });
  }
  return [
    ...incidents.values(),
    ...conditions
      .filter((condition) => !incidents.has(keyOf(condition)))
      .map((condition) => (explained.has(condition) ? { ...condition, isConsequence: true } : condition)),
  ];
}
