import type { TestedRoute, TracedRule } from '@shoal/common';
import { namedNodes } from './planned-rollout.js';
import { type Palette, printable } from './text.js';

/** What happens without the consent of these rules. Others only have a status. */
const otherwise: Readonly<Record<string, string>> = {
  login: 'otherwise the login page, 401 or 403',
  forwardAuth: 'otherwise its refusal',
};

/** The result of `shoal route test` for one load balancer. */
export function testedRouteText(tested: TestedRoute, paint: Palette): string {
  const { service, blueprint, nodes, virtualHost, route, rules, answer, backends, path, notes } = tested;
  const line = (label: string, text: string): string => `${label.padEnd(14)}${text}\n`;
  const proviso = rules.some(({ result }) => result === 'depends') ? ', if the rules above let it pass' : '';
  const width = Math.max(0, ...rules.map(({ rule }) => rule.length));
  const location = answer?.location === undefined ? '' : ` to ${printable(answer.location)}`;
  return [
    line('balancer', `${service} (${blueprint}) on ${namedNodes(nodes)}`),
    virtualHost === undefined ? '' : line('virtual host', virtualHost),
    route === undefined ? '' : line('route', routeWords(route)),
    route === undefined && path !== undefined
      ? line(
          'route',
          `none, so the ${virtualHost === undefined ? 'parameter service' : "virtual host's own backend"}`,
        )
      : '',
    ...rules.map((rule, index) =>
      line(index === 0 ? 'rules' : '', `${rule.rule.padEnd(width)}  ${ruleWords(rule, paint)}`),
    ),
    answer === undefined ? '' : line('answer', `${answer.status}${location}${proviso}: ${answer.reason}`),
    ...backends.map(({ name, percent, servers }, index) =>
      line(
        index === 0 ? 'backend' : '',
        `${percent === 100 ? '' : `${percent}% `}${name} (${servers})${proviso}`,
      ),
    ),
    path === undefined ? '' : line('it gets', printable(path)),
    ...notes.map((note) => line('note', note)),
  ].join('');
}

function routeWords({ at, path, exact, headers }: NonNullable<TestedRoute['route']>): string {
  return `${exact ? 'exactly ' : ''}${path}${headers.length === 0 ? '' : ` with ${headers.join(', ')}`} (${at})`;
}

function ruleWords({ rule, text, result, status }: TracedRule, paint: Palette): string {
  const words = printable(text);
  if (result === 'applies') return words;
  if (result === 'passes') return `${words}: ${paint.good('passes')}`;
  if (result === 'refuses') return `${words}: ${paint.bad(String(status))}`;
  const hint = rule === 'allow' || rule === 'deny' ? ' (check with --client)' : '';
  return `needs ${words}; ${otherwise[rule] ?? `otherwise ${status}`}${hint}`;
}
