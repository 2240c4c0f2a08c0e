import type { Notice, NoticeCode, ServiceSummary, StatusView } from '@shoal/common';
import { sortNotices } from '../../data/lib/notices.js';
import { isFailing } from '../traffic/failing.js';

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
  const notices = [...causes, ...reported.filter(({ isExplained }) => !isExplained)];
  const severe = license.warnings.filter(({ severity }) => severity === 'critical');
  const newer = notices.some(isProblem) ? [] : services.flatMap(serviceProblems);
  const all = sortNotices([...notices, ...severe, ...newer]);
  const problems = all.filter(isProblem).length;
  if (problems === 0) return { tone: 'good', first: undefined, others: all, alsoCauses: [], problems };
  const [first, ...others] = all;
  const alsoCauses = causes.filter((cause) => cause !== first);
  return { tone: first?.severity === 'critical' ? 'bad' : 'warn', first, others, alsoCauses, problems };
}

/** What marks a service's row as a problem. */
function serviceProblems({ name, notices, traffic }: ServiceSummary): readonly Notice[] {
  if (notices.some(isProblem) || !isFailing(traffic)) return notices.filter(isProblem);
  const text = `Service ${name}: ${traffic.errors} of ${traffic.requests} requests failed in the last minute`;
  const see = { code: 'see', text: 'See', command: `shoal service show ${name}`, link: `/services/${name}` };
  return [
    {
      code: 'errors-recent' satisfies NoticeCode,
      severity: 'warning',
      subject: { kind: 'service', name },
      text,
      at: null,
      actions: [see],
    },
  ];
}

function isProblem({ severity }: Notice): boolean {
  return severity !== 'info';
}
