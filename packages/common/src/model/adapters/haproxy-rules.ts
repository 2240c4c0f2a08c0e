// HAProxy tests its lines one by one. So a kind of rule has its lines only once, and the map has each route's values.

import { parseDuration } from '../../base/config/duration.js';
import { readNetwork } from '../../base/network.js';
import { keyHeaderOf, tokenRuleId } from '../routing/consumers.js';
import { type BalancerParams, bytesOf } from '../routing/sites.js';
import type { NamedRoute, NamedSite } from './balancer.js';
import { poolOf } from './haproxy-pools.js';
import { nameOf } from './haproxy-routes.js';
import type { Policy } from './policy.js';

/** In the order in which they are applied. */
const kinds = [
  'named',
  'guarded',
  'limit',
  'checked',
  'deny',
  'allow',
  'certificate',
  'hsts',
  'response',
  'origin',
  'maintenance',
  'preflight',
  'password',
  'consumer',
  'admitted',
  'quota',
  'rate',
  'checker',
  'request',
  'timeout',
  'rewrite',
  'split',
  'redirect',
  'unmatched',
] as const;
type Kind = (typeof kinds)[number];

/** What a route does. */
interface Rule {
  readonly kind: Kind;
  /** What HAProxy can't look up, such as a header's name. Each different one has lines of its own. */
  readonly fixed?: object;
  readonly value?: string | number | undefined;
  /** In place of a value: the ends of entries, which are looked up with a text from the request. */
  readonly list?: readonly string[] | undefined;
}

/** Lines of the configuration. They apply to the routes that have `word` among their rules. */
export interface Block {
  readonly kind: Kind;
  readonly word: string;
}

/** Collects the rules of all routes. */
export class RuleTable {
  readonly #params: BalancerParams;
  readonly #blocks = new Map<string, Block>();
  readonly #counts = new Map<Kind, number>();
  readonly #lists = new Map<string, string>();
  readonly #policies = new Map<string, readonly Rule[]>();

  constructor(params: BalancerParams) {
    this.#params = params;
  }

  /** Returns the route's entries for the map. Routes must come in their order. */
  add(site: NamedSite, named: NamedRoute): string[] {
    if (named.policy) this.#policies.set(named.tag, [...policyRules(named.policy)]);
    const rules = [...(this.#policies.get(named.tag) ?? []), ...routeRules(site, named, this.#params)];
    const name = nameOf(site, named);
    const entries = [`${name}:rules ${rules.map((rule) => this.#wordOf(rule)).join('/') || 'none'}`];
    for (const rule of rules) {
      const value = rule.list ? this.#listed(rule.list, entries) : rule.value;
      if (value !== undefined) entries.push(`${name}:${this.#wordOf(rule)} ${value}`);
    }
    return entries;
  }

  /** Of all routes that were added. */
  blocks(): Block[] {
    return [...this.#blocks.values()].sort(
      (one, other) => kinds.indexOf(one.kind) - kinds.indexOf(other.kind),
    );
  }

  #wordOf({ kind, fixed }: Rule): string {
    const key = JSON.stringify([kind, fixed]);
    const known = this.#blocks.get(key);
    if (known) return known.word;
    const count = this.#counts.get(kind) ?? 0;
    const word = `${kind}${count || ''}`;
    this.#counts.set(kind, count + 1);
    this.#blocks.set(key, { ...fixed, kind, word });
    return word;
  }

  /** The start of the list's keys. Routes share equal lists. */
  #listed(list: readonly string[], entries: string[]): string {
    const key = list.join();
    const known = this.#lists.get(key);
    if (known) return known;
    const start = `=${this.#lists.size}:`;
    this.#lists.set(key, start);
    for (const end of list) entries.push(start + end);
    return start;
  }
}

/** A prefix for each network, in the hexadecimal digits of IPv6. The empty prefix matches all other addresses. */
function networkList(networks: readonly string[]): string[] {
  const prefixes = networks.flatMap((text) => {
    const network = readNetwork(text);
    if (network === undefined) return [];
    const { family, first, prefix } = network;
    const [start, bits] = family === 4 ? [(0xffffn << 32n) + first, 96 + prefix] : [first, prefix];
    const digits = Math.max(1, Math.ceil(bits / 4));
    return Array.from({ length: 2 ** (digits * 4 - bits) }, (_, step) =>
      ((start >> BigInt(128 - digits * 4)) + BigInt(step)).toString(16).padStart(digits, '0').toUpperCase(),
    );
  });
  return [' no', ...[...new Set(prefixes)].map((prefix) => `${prefix} yes`)];
}

function* policyRules(policy: Policy): Generator<Rule> {
  const { networks, clientCertificates, hsts, cors, maintenance, passwords, checker, readTimeout } = policy;
  const { deny, allow, except } = networks;
  if (deny) yield { kind: 'deny', list: networkList(deny) };
  if (allow) yield { kind: 'allow', list: networkList(allow) };
  if (clientCertificates) {
    const isOpen = clientCertificates.includes('*');
    const names = clientCertificates.map((name) => `${Buffer.from(name).toString('hex').toUpperCase()} yes`);
    yield { kind: 'certificate', fixed: { isOpen }, list: isOpen ? undefined : names };
  }
  if (hsts) yield { kind: 'hsts', value: hsts };
  for (const kind of ['request', 'response'] as const) {
    for (const { name, value } of policy[`${kind}Headers`])
      yield { kind, fixed: { name: name.toLowerCase(), removes: value === undefined }, value };
  }
  if (cors) {
    const { origins, methods, headers } = cors;
    const isOpen = origins.includes('*');
    yield {
      kind: 'origin',
      fixed: { isOpen },
      list: isOpen ? undefined : origins.map((one) => `${one} ${one}`),
    };
    yield { kind: 'preflight', fixed: { methods, headers } };
  }
  if (maintenance !== undefined)
    yield { kind: 'maintenance', fixed: { maintenance }, list: networkList(except ?? []) };
  if (passwords) yield { kind: 'password', value: passwords };
  yield* consumerRules(policy);
  if (checker) {
    const { path, ...fixed } = checker;
    yield { kind: 'checker', fixed, value: path };
    if (!checker.isLogin) yield { kind: 'checked' };
  }
  if (readTimeout) yield { kind: 'timeout', value: parseDuration(readTimeout) };
}

function* consumerRules({ consumers, limits = [] }: Policy): Generator<Rule> {
  if (consumers) {
    const { allow, tokens } = consumers;
    yield {
      kind: 'consumer',
      fixed: { keyHeader: keyHeaderOf(consumers), tokens: tokens ? tokenRuleId(tokens) : false },
    };
    if (!allow.includes('*')) yield { kind: 'admitted', list: allow.map((name) => `${name} yes`) };
  }
  for (const [level, { consumers: own }] of limits.entries())
    if (own)
      yield { kind: 'quota', fixed: { level }, list: Object.entries(own).map((entry) => entry.join(' ')) };
  // As consumers.lua reads it.
  const rates = limits.map(({ key, perSecond = 0, perConsumer = 0 }) => `${key} ${perSecond} ${perConsumer}`);
  if (rates.length > 0) yield { kind: 'rate', value: rates.join(' ') };
}

function* routeRules(
  { site, uses }: NamedSite,
  { route, rewrite, split, splitsByCookie }: NamedRoute,
  params: BalancerParams,
): Generator<Rule> {
  const { backend, splitBy, redirect, redirectStatus = 302, keepPath = false } = route;
  if (uses.includes('clientCertificates')) yield { kind: 'named' };
  if (uses.includes('access')) yield { kind: 'guarded' };
  const limit =
    uses.includes('maxBodySize') && bytesOf(route.inForce.maxBodySize ?? params.maxBodySize ?? '0');
  if (limit) yield { kind: 'limit', value: limit };
  if (rewrite) {
    const { sent, to, prefix, back, id } = rewrite;
    const fixed = { sent, prefix: Boolean(prefix), back: Boolean(back) };
    yield { kind: 'rewrite', fixed, value: [to, prefix, id].join('|') };
  }
  if (split) {
    const pools = split.map((share) => poolOf(site, route, share.backend, params).name);
    const fixed = {
      byAddress: splitBy === 'ip',
      ...(splitsByCookie && { byCookie: true }),
      limits: split.map(({ upTo }) => upTo),
    };
    yield { kind: 'split', fixed, value: pools.join('|') };
  } else if (redirect) yield { kind: 'redirect', fixed: { redirectStatus, keepPath }, value: redirect };
  else if (backend === undefined) yield { kind: 'unmatched' };
}
