// Whom a change of load balancers or gateways would break, from what consumers have called.

import { isDeepStrictEqual } from 'node:util';
import { listed } from '../../base/text/listed.js';
import type { SpecContent } from '../blueprint/blueprint-set.js';
import { keyHeaderOf, tokenTerms } from '../routing/consumers.js';
import { limitsOf, rateFor } from '../routing/rate-limits.js';
import { applicationRoutes, type CompiledRoute } from '../routing/routes.js';
import { type BalancerParams, type Rules, routeFor, siteFor, type VirtualHost } from '../routing/sites.js';
import { entryRules } from '../routing/trace-rules.js';
import { endpointsByLayer } from './gateway-endpoints.js';

/** The successful requests of a consumer for one method and path. */
export interface ConsumerCalls {
  readonly consumer: string;
  readonly method: string;
  /** As `hostName` returns it. */
  readonly host: string;
  /** With placeholders such as `{id}`. */
  readonly path: string;
  /** The address of the last one. */
  readonly client: string;
  /** ms since the epoch. */
  readonly lastAt: number;
  /** Today and yesterday, in UTC. */
  readonly count: number;
  /** The rate in the busiest minute of those days. */
  readonly peakPerSecond: number;
}

/** A load balancer with the services around it. */
export interface BalancerState {
  readonly params: BalancerParams;
  readonly content: SpecContent;
}

interface Place {
  readonly site: VirtualHost;
  readonly route: CompiledRoute;
}

function placeOf({ params }: BalancerState, { host, path }: ConsumerCalls): Place | undefined {
  const site = siteFor(params.sites ?? [], host)?.site;
  const route = site && routeFor(applicationRoutes(site), path, new Map());
  return site && route && route.shares.length > 0 ? { site, route } : undefined;
}

/** A sentence for each thing that consumers lose. `calls`: of all its nodes. `now`: ms since the epoch. */
export function brokenConsumers(
  before: BalancerState,
  after: BalancerState,
  calls: readonly ConsumerCalls[],
  now: number,
): string[] {
  const refused = Map.groupBy(calls, (one) => refusalOf(before, after, one));
  const staying = refused.get(undefined) ?? [];
  return [
    ...[...refused].flatMap(([what, some]) => (what ? `It ${what}, which ${callersText(some, now)}.` : [])),
    ...lowLimits(before, after, staying),
  ];
}

function refusalOf(before: BalancerState, after: BalancerState, calls: ConsumerCalls): string | undefined {
  const [old, next] = [placeOf(before, calls), placeOf(after, calls)];
  const what = `${calls.method} ${calls.host}${calls.path}`;
  if (old === undefined || isServed(before, old, calls) === false) return undefined;
  if (next === undefined || isServed(after, next, calls) === false) return `removes ${what}`;
  // A wider route has taken over, and leads elsewhere.
  if (
    next.route.path.length < old.route.path.length &&
    !isDeepStrictEqual(targetsOf(before, old), targetsOf(after, next))
  )
    return `removes the route ${calls.host}${old.route.path}`;
  const rule = newRule(old.route.inForce, next.route.inForce, calls);
  return rule && `${rule} for ${calls.host}${next.route.path}`;
}

function newRule(old: Rules, next: Rules, { consumer, method, client }: ConsumerCalls): string | undefined {
  const refusing = (rules: Rules) =>
    entryRules(rules, { method, headers: new Map(), client }).find(
      ({ result, status }) => result === 'refuses' && status === 403,
    );
  if (!refusing(old) && refusing(next)) return `refuses addresses by the rule ${refusing(next)?.rule}`;
  const added = (['clientCertificates', 'passwords', 'login', 'forwardAuth'] as const).find(
    (rule) => next[rule] && !old[rule],
  );
  if (added) return `adds the rule ${added}`;
  const [was, is] = [old.consumers, next.consumers];
  if (is === undefined) return undefined;
  if (!is.allow.includes('*') && !is.allow.includes(consumer)) return 'admits fewer consumers';
  const [oldHeader, header] = [was ?? is, is].map((rule) => (keyHeaderOf(rule) || '').toLowerCase());
  if (oldHeader && oldHeader !== header) return 'stops reading API keys as before';
  return was?.tokens && !isDeepStrictEqual(tokenTerms(was.tokens), is.tokens && tokenTerms(is.tokens))
    ? 'stops accepting the present tokens'
    : undefined;
}

function targetsOf({ params }: BalancerState, { route }: Place): unknown[] {
  return route.shares.map(([name]) => params.backends?.[name]?.service ?? params.backends?.[name]?.servers);
}

/** Whether its gateway has an endpoint for these calls. Undefined: it leads to something else. */
function isServed(
  { params, content }: BalancerState,
  { route }: Place,
  calls: ConsumerCalls,
): boolean | undefined {
  const service = content.spec.services[params.backends?.[route.shares[0]?.[0] ?? '']?.service ?? ''];
  const blueprint = service && content.blueprints.get(service.blueprint);
  const endpoints = service && endpointsByLayer(blueprint, service)[0];
  if (!endpoints) return undefined;
  const { rewrite, path: prefix } = route;
  const sent = rewrite === undefined ? calls.path : `${rewrite}/${calls.path.slice(prefix.length)}`;
  const segments = sent.split('/').filter(Boolean);
  return endpoints.some(({ method, path }) => {
    const wanted = path.split('/').filter(Boolean);
    const matches = wanted.every(
      (part, at) =>
        part.startsWith('{') || part === segments[at] || (segments[at]?.includes('{') && /\d/.test(part)),
    );
    return method === calls.method && wanted.length === segments.length && matches;
  });
}

function* lowLimits(
  before: BalancerState,
  after: BalancerState,
  calls: readonly ConsumerCalls[],
): Generator<string> {
  const limitsAt = (state: BalancerState, one: ConsumerCalls) => {
    const place = placeOf(state, one);
    return place ? limitsOf(place.site, place.route) : [];
  };
  const counted = calls.flatMap((one) =>
    limitsAt(after, one).flatMap((limit) => {
      const old = limitsAt(before, one).find(({ key }) => key === limit.key);
      const rates = [
        [limit.key, limit.perSecond, old?.perSecond],
        [`${one.consumer} at ${limit.key}`, rateFor(limit, one.consumer), old && rateFor(old, one.consumer)],
      ] as const;
      return rates.flatMap(([subject, rate, was = Number.POSITIVE_INFINITY]) =>
        rate && rate < was ? { subject, rate, one } : [],
      );
    }),
  );
  for (const [subject, all] of Map.groupBy(counted, (one) => one.subject)) {
    const [rate = 0, peak] = [all[0]?.rate, all.reduce((sum, { one }) => sum + one.peakPerSecond, 0)];
    const names = byConsumer(all.map(({ one }) => one)).map(({ consumer }) => consumer);
    if (peak > rate)
      yield `It limits ${subject} to ${rate} requests a second, but ${listed(names, 3)} sent up to ${Math.ceil(peak)} since yesterday.`;
  }
}

/** The busiest first. */
function byConsumer(calls: readonly ConsumerCalls[]): Pick<ConsumerCalls, 'consumer' | 'count' | 'lastAt'>[] {
  return [...Map.groupBy(calls, ({ consumer }) => consumer)]
    .map(([consumer, own]) => ({
      consumer,
      count: own.reduce((sum, { count }) => sum + count, 0),
      lastAt: own.reduce((last, { lastAt }) => Math.max(last, lastAt), 0),
    }))
    .sort((a, b) => b.count - a.count || b.lastAt - a.lastAt);
}

function callersText(calls: readonly ConsumerCalls[], now: number): string {
  const texts = byConsumer(calls).map(({ consumer, count, lastAt }) =>
    count > 0
      ? `${consumer} called ${count === 1 ? 'once' : `${count.toLocaleString('en-US')} times`} since yesterday`
      : `${consumer} called ${Math.ceil((now - lastAt) / 86_400_000)} days ago`,
  );
  return listed(texts, 3);
}
