import type { Notice, ServiceSummary, StatusView } from '@shoal/common';
import { causesFirst } from '@shoal/common/words';
import { sortNotices } from '../../data/lib/notices.js';

/** Whether all is well, or what is wrong. */
export interface Verdict {
  readonly tone: 'bad' | 'good' | 'warn';
  /** The most severe problem. undefined: all is well. */
  readonly first: Notice | undefined;
  readonly others: readonly Notice[];
  /** Those of `others` that are the causes of further faults. */
  readonly alsoCauses: readonly Notice[];
  /** How many of them are more than information. */
  readonly problems: number;
}

/**
 * Judges the cluster by the causes of its faults, and the notices that they don't explain.
 * If those show no problem, the services decide, because their table is newer.
 * Warnings about the license have their own banner.
 */
export function verdictOf(
  { causes = [], notices: reported, license }: Pick<StatusView, 'causes' | 'notices' | 'license'>,
  services: readonly ServiceSummary[] = [],
): Verdict {
  const notices = causesFirst({ causes, notices: reported });
  const severe = license.warnings.filter(({ severity }) => severity === 'critical');
  const newer = notices.some(isProblem)
    ? []
    : [
        ...new Map(
          services
            .flatMap(causesFirst)
            .filter(isProblem)
            .map((notice) => [notice.text, notice]),
        ).values(),
      ];
  const all = sortNotices([...notices, ...severe, ...newer]);
  const problems = all.filter(isProblem).length;
  if (problems === 0) return { tone: 'good', first: undefined, others: all, alsoCauses: [], problems };
  const [first, ...others] = all;
  const alsoCauses = causes.filter((cause) => cause !== first);
  return { tone: first?.severity === 'critical' ? 'bad' : 'warn', first, others, alsoCauses, problems };
}

function isProblem({ severity }: Notice): boolean {
  return severity !== 'info';
}
