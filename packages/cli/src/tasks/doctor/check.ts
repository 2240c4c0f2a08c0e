import { formatProblems, ShoalError } from '@shoal/common';

/** What a check is about. Stable, for programs. */
export type Topic =
  | 'address'
  | 'certificate'
  | 'clock'
  | 'configuration'
  | 'connection'
  | 'disk'
  | 'enrollment'
  | 'firewall'
  | 'outage'
  | 'permissions'
  | 'port'
  | 'process'
  | 'status'
  | 'store'
  | 'udp'
  | 'updates'
  | 'version';

/** The result of one check. Texts have no final full stop. */
export interface Check {
  readonly topic: Topic;
  readonly status: 'ok' | 'skipped' | 'warning' | 'problem';
  readonly text: string;
  /** What to do; null for `ok` and `skipped`. */
  readonly remedy: string | null;
}

/** The checks of this host's agent or controller, or of the cluster as an operator sees it. */
export interface Examination {
  readonly scope: 'agent' | 'controller' | 'cluster';
  readonly checks: readonly Check[];
  /** What was read on the way, for the support bundle. Can contain secrets. */
  readonly details?: { readonly config?: object; readonly [name: string]: unknown };
}

/** A check that passed. */
export function ok(topic: Topic, text: string): Check {
  return { topic, status: 'ok', text, remedy: null };
}

/** A check that can't be made here or now. */
export function skipped(topic: Topic, text: string): Check {
  return { topic, status: 'skipped', text, remedy: null };
}

/** Shoal works, but something needs attention. */
export function warning(topic: Topic, text: string, remedy: string): Check {
  return { topic, status: 'warning', text, remedy };
}

/** Something doesn't work, or is unsafe. */
export function problem(topic: Topic, text: string, remedy: string): Check {
  return { topic, status: 'problem', text, remedy };
}

/** An error as a problem. `remedy` applies if the error has no hint. */
export function failed(topic: Topic, thrown: unknown, remedy: string): Check {
  const error = ShoalError.from(thrown);
  const text = error.problems.length === 0 ? error.message : formatProblems(error).trimEnd();
  if (text.includes('EACCES')) return problem('permissions', text, 'Run it as root: sudo shoal doctor');
  return problem(topic, text, error.hint ?? remedy);
}
