import { listed } from '../base/text/listed.js';
import type { IntendedChange } from '../model/routing/route-views.js';

const nouns: Readonly<Record<string, string>> = {
  deny: 'list of denied addresses',
  allow: 'list of allowed addresses',
  clientCertificates: 'check of client certificates',
  passwords: 'password check',
  login: 'login',
  consumers: 'check of consumers',
  forwardAuth: 'check by another server',
  maintenance: 'maintenance page',
};

/**
 * Intended changes of answers, as sentences without a full stop. Load balancers with the same change share one:
 * `intended change on edge: wiki.example/admin gets a login; the gate accepts its redirects and refusals`.
 */
export function intendedWords(changes: readonly IntendedChange[] = []): string[] {
  const services = new Map<string, string[]>();
  for (const change of changes) {
    const text = changeWords(change);
    services.set(text, [...(services.get(text) ?? []), change.service]);
  }
  return [...services].map(([text, names]) => `intended change on ${listed(names, 3)}: ${text}`);
}

/** The access rules that a change removes, without a full stop: `On edge, wiki.example/admin loses the login`. */
export function lostRuleWords(changes: readonly IntendedChange[] = []): string[] {
  return changes.flatMap((change) => {
    const removed = change.removed.filter((rule) => rule !== 'maintenance');
    if (removed.length === 0) return [];
    return `On ${change.service}, ${changeWords({ ...change, added: [], changed: [], removed })}`;
  });
}

function changeWords({ hosts, path, exact, except, added, changed, removed }: IntendedChange): string {
  const places = hosts.map((host) => host + (path === '/' && !exact ? '' : path));
  const s = places.length === 1 ? 's' : '';
  const words = (verb: string, article: string, rules: readonly string[]): string[] =>
    rules.length === 0
      ? []
      : [`${verb}${s} ${rules.map((rule) => `${article} ${nouns[rule] ?? rule}`).join(' and ')}`];
  const effects = [
    ...words('get', 'a', added),
    ...words('get', 'a changed', changed),
    ...words('lose', 'the', removed),
  ];
  const guards = [...added, ...changed];
  const accepted = [
    ...(guards.some((rule) => rule !== 'maintenance') ? ['redirects and refusals'] : []),
    ...(guards.includes('maintenance') ? ["the page's 503"] : []),
  ];
  return [
    listed(places, 3),
    exact ? ' (only this path)' : '',
    except.length === 0 ? '' : ` (except ${listed(except, 5)})`,
    ` ${effects.join(', and ')}`,
    accepted.length === 0 ? '' : `; the gate accepts ${accepted.join(', and ')} there`,
  ].join('');
}
