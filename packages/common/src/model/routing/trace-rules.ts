import { overlaps, readNetwork } from '../../base/network.js';
import { listed } from '../../base/text/listed.js';
import { keyHeaderOf } from './consumers.js';
import type { CountedLimit } from './rate-limits.js';
import type { TracedRule } from './route-views.js';
import { bytesOf, type ConsumerRule, type Rules, type SiteRoute } from './sites.js';

/** What rules know of a request. */
export interface RuledRequest {
  readonly method: string;
  /** By names in lower case. */
  readonly headers: ReadonlyMap<string, string>;
  /** The client's address; undefined: unknown. */
  readonly client?: string | undefined;
}

type Found = TracedRule | false | undefined;

const some = (names: readonly string[]): string => listed(names, 8);

/** `passes`: undefined if that is unknown. */
function check(rule: string, text: string, status: number, passes?: boolean): TracedRule {
  return passes
    ? { rule, text, result: 'passes' }
    : { rule, text, result: passes === false ? 'refuses' : 'depends', status };
}

function isIn(networks: readonly string[], client: string | undefined): boolean | undefined {
  const address = readNetwork(client ?? '');
  return address && networks.map(readNetwork).some((network) => network && overlaps(network, address));
}

/** The rules that are checked before a redirect, in their order. `maxBodySize`: the load balancer's. */
export function entryRules(
  rules: SiteRoute,
  { method, headers, client }: RuledRequest,
  maxBodySize = '0',
): TracedRule[] {
  const { deny, allow, clientCertificates: names, maintenance, cors, passwords, consumers } = rules;
  const size = rules.maxBodySize ?? maxBodySize;
  const fits = bytesOf(size) === 0 || !(Number(headers.get('content-length')) > bytesOf(size));
  const isDenied = deny && isIn(deny, client);
  const except = maintenance?.except ?? [];
  const isPreflight =
    method === 'OPTIONS' && headers.has('origin') && headers.has('access-control-request-method');
  const found: Found[] = [
    (!fits || rules.maxBodySize !== undefined) &&
      check(
        'maxBodySize',
        bytesOf(size) === 0 ? 'a body of any size' : `a body of at most ${size}`,
        413,
        fits,
      ),
    deny &&
      check('deny', `a client outside ${some(deny)}`, 403, isDenied === undefined ? undefined : !isDenied),
    allow &&
      check(
        'allow',
        `a client in ${some(allow)}${rules.implied ? ', by adminNetworks' : ''}`,
        403,
        isIn(allow, client),
      ),
    names &&
      check(
        'clientCertificates',
        `a client certificate${names.includes('*') ? '' : ` for ${some(names)}`}`,
        403,
      ),
    maintenance?.enabled &&
      check(
        'maintenance',
        `the page is on${except.length === 0 ? '' : `, except for ${some(except)}`}`,
        503,
        isIn(except, client) ?? false,
      ),
    cors && isPreflight && check('cors', 'the load balancer answers preflights', 204, false),
    passwords && check('passwords', `the password of ${some(Object.keys(passwords))}`, 401),
    consumers && check('consumers', consumerWords(consumers), 401),
  ];
  return found.filter((rule) => !!rule);
}

function consumerWords(rule: ConsumerRule): string {
  const { allow, tokens } = rule;
  const proofs = [keyHeaderOf(rule) && 'an API key', tokens && `a token from ${tokens.issuer}`]
    .filter(Boolean)
    .join(' or ');
  return `${proofs} of ${allow.includes('*') ? 'any consumer' : some(allow)}`;
}

/** A limit that applies to a request. */
export function limitRule({ key, perSecond, perConsumer, consumers = {} }: CountedLimit): TracedRule {
  const rates = [
    perSecond && `${perSecond}/s in all`,
    perConsumer && `${perConsumer}/s for each consumer`,
    ...Object.entries(consumers).map(([name, rate]) => `${rate}/s for ${name}`),
  ].flatMap((text) => text || []);
  return check('rateLimit', `at most ${some(rates)}, at ${key.replace(/=$|\?.*/, '')}`, 429);
}

/** The rules for requests that go to a backend. */
export function backendRules(rules: Rules): TracedRule[] {
  const { login, forwardAuth, requestHeaders, responseHeaders, hsts, cors, readTimeout } = rules;
  const applies = (rule: string, text: string): TracedRule => ({ rule, text, result: 'applies' });
  const found: Found[] = [
    login &&
      check(
        'login',
        `a login at backend ${login.backend}${login.groups ? `, in group ${some(login.groups)}` : ''}`,
        401,
      ),
    forwardAuth && check('forwardAuth', `the consent of backend ${forwardAuth.backend}`, 401),
    requestHeaders && applies('requestHeaders', headerWords(requestHeaders)),
    responseHeaders && applies('responseHeaders', headerWords(responseHeaders)),
    hsts && applies('hsts', `${hsts.days} days`),
    cors && applies('cors', `for ${some(cors.origins)}`),
    rules.compress && applies('compress', 'gzip for text'),
    readTimeout !== undefined && applies('readTimeout', readTimeout),
    rules.stream && applies('stream', 'no buffering'),
  ];
  return found.filter((rule) => !!rule);
}

function headerWords(headers: Readonly<Record<string, unknown>>): string {
  return Object.entries(headers)
    .map(([name, value]) => `${value === '' ? 'removes' : 'sets'} ${name}`)
    .join(', ');
}
