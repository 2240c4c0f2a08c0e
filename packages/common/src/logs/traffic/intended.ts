import type { ChangedBalancer } from '../../model/balancers/intended-changes.js';
import { hostName, siteFor } from '../../model/routing/sites.js';
import { readPath } from '../../model/routing/spellings.js';
import type { IntendedAnswers } from '../../wire/proto/index.js';

/** What the gate has to know of a load balancer's changed rules. */
export function intendedAnswers({ service, sites }: ChangedBalancer): IntendedAnswers {
  const hasWildcard = sites.some(
    ({ hosts, paths }) => paths.length > 0 && hosts.some((host) => host.includes('*')),
  );
  const all = sites.flatMap(({ paths }) => paths);
  return {
    service,
    opens: all.some(({ changed, removed }) => removed.length > 0 || changed.includes('maintenance')),
    sites: sites
      .filter(({ paths }) => hasWildcard || paths.length > 0)
      .map(({ hosts, paths }) => ({
        hosts: [...hosts],
        paths: paths.map(({ path, exact, added, changed }) => ({
          path,
          exact,
          refuses: [...added, ...changed].some((rule) => rule !== 'maintenance'),
        })),
      })),
  };
}

/** Whether a new or changed access rule is meant to refuse requests here. `path` may have `{id}` and `{file}`. */
export function isIntended(intended: readonly IntendedAnswers[], host: string, path: string): boolean {
  const segments = (readPath(path.replace(/\?.*/, '')) ?? path).split('/');
  return intended.some(({ sites = [] }) => {
    const named = sites.map(({ hosts = [], paths = [] }) => ({ hosts, paths }));
    for (const { path: own = '/', exact, refuses } of siteFor(named, hostName(host))?.site.paths ?? []) {
      const wanted = (exact ? own : own.replace(/\/$/, '')).split('/');
      const mayMatch = wanted.every((part, index) => standsFor(segments[index], part));
      if (!mayMatch || (exact && wanted.length < segments.length)) continue;
      if (refuses) return true;
      if (wanted.every((part, index) => segments[index] === part)) return false;
    }
    return false;
  });
}

function standsFor(logged: string | undefined, segment: string): boolean {
  if (logged?.startsWith('{id}')) return /\d/.test(segment);
  return logged === '{file}' ? segment.includes('.') : logged === segment;
}
