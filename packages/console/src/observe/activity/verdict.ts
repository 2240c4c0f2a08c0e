import type { Notice, RevisionView, StatusView } from '@shoal/common';
import { sortNotices } from '../../data/lib/notices.js';

/** Whether all is well, or what is wrong. */
export interface Verdict {
  readonly tone: 'bad' | 'good' | 'warn';
  /** The most severe problem. undefined: all is well. */
  readonly first: Notice | undefined;
  readonly others: readonly Notice[];
  /** How many of them are more than information. */
  readonly problems: number;
}

/** Judges the cluster by its notices. Warnings about the license have their own banner. */
export function verdictOf({ notices, license }: Pick<StatusView, 'notices' | 'license'>): Verdict {
  const severe = license.warnings.filter(({ severity }) => severity === 'critical');
  const all = sortNotices([...notices, ...severe]);
  const problems = all.filter(({ severity }) => severity !== 'info').length;
  if (problems === 0) return { tone: 'good', first: undefined, others: all, problems };
  const [first, ...others] = all;
  return { tone: first?.severity === 'critical' ? 'bad' : 'warn', first, others, problems };
}

const hour = 3_600_000;

/** How long before a problem the last change was made, ms. undefined: too long for a connection. */
export function changedBefore(
  problem: Pick<Notice, 'at'> | undefined,
  change: Pick<RevisionView, 'createdAt'>,
): number | undefined {
  if (problem?.at == null) return undefined;
  const distance = problem.at - change.createdAt;
  return distance >= 0 && distance < hour ? distance : undefined;
}
