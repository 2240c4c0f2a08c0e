import type { MeasuredState } from './report.js';

/**
 * What about a node has changed. When it joins, is removed, gets another record or opens a connection, all of
 * them have.
 *
 * - `record`: only then.
 * - `presence`: its connection, or its state or address in the gossip.
 * - `target`, `drain`: what it should run, and what should be drained on it.
 * - `report`: it has reported, perhaps the same as before.
 * - `health`: its services, their drift, or its last failure.
 * - `names`: its address, or the digests of its node list and of /etc/hosts.
 * - `network`: its tunnel, or its private address.
 * - `gossipKeys`, `supply`: see `MeasuredState`.
 */
export type NodeSubject = (typeof allSubjects)[number];

export const allSubjects = [
  'record',
  'presence',
  'target',
  'drain',
  'report',
  'health',
  'names',
  'network',
  'gossipKeys',
  'supply',
] as const;

/** The parts of a node that its reports change. */
export interface ReportedState {
  readonly measured: MeasuredState | null;
  readonly address: string | undefined;
  /** Digests; undefined: not reported. */
  readonly nodeList: string | undefined;
  readonly hostNames: string | undefined;
  readonly network?: object | undefined;
}

/** What a report has changed on an open connection. */
export function changedSubjects(before: ReportedState, after: ReportedState): readonly NodeSubject[] {
  const [was, is] = [before.measured, after.measured];
  if (was === null || is === null) return allSubjects;
  // For such small values, this is faster than `isDeepStrictEqual`.
  const differs = (part: keyof MeasuredState): boolean =>
    JSON.stringify(was[part]) !== JSON.stringify(is[part]);
  const subjects: NodeSubject[] = ['report'];
  if (differs('services') || differs('drifts') || differs('failed')) subjects.push('health');
  if (differs('gossipKeys')) subjects.push('gossipKeys');
  if (differs('supply')) subjects.push('supply');
  const hasSameLists = before.nodeList === after.nodeList && before.hostNames === after.hostNames;
  if (before.address !== after.address || !hasSameLists) subjects.push('names');
  if (JSON.stringify(before.network) !== JSON.stringify(after.network)) subjects.push('network');
  return subjects;
}
