import type { RawRequest } from './routes-demo.js';

/** A generated request, and what its sender has. */
export interface Generated extends RawRequest {
  readonly hasPassword: boolean;
  readonly hasSession: boolean;
}

/** The password of the user `ops`. */
export const password = 'a-password-for-tests';
/** The value of headers that only a balancer may set. */
export const forged = 'forged';
/** The last numbers of clients' addresses. */
export const clients = { office: 20, denied: 21, other: 22 } as const;

/** The paths that requests start from, by host. A host that is listed twice gets more of them. */
const shop = `/ /cart /admin /admin/ /admin/users /admin/help /admin/help/x /internal/metrics /internal/other /report.csv
  /vault /vault/keys /app /app/queues/%2F/q /beta/x /old/page /closed /api/items /administrator /healthz /.shoal/health`;
const places: readonly (readonly [host: string, paths: string])[] = [
  ['shop.example', shop],
  ['shop.example', shop],
  ['www.shop.example', shop],
  ['a.b.shop.example', shop],
  ['private.shop.example', '/ /data /status /status/all /assets/site.css /assets /admin'],
  ['members.example', '/ /profile /open /open/news /robots/jobs /oauth2/userinfo'],
  ['plain.example', '/ /api /api/items /apiary /files/a /files /start /admin'],
  ['bare.example', '/ /only /only/this'],
  ['other.example', '/ /docs /docs/a /docs/v1/a /admin /readyz'],
];

const separators = String.raw`// /// %2f %2F \ %5c %252f %255C /./ /%2e/ /;/ /;x/ /%20/ /.../ /%2f ///////// /\ /x/../ /x/..;/ /x/%2e%2E/ /x/.%2e/ /x/%252e%252e/ /x\..\ /x%2f..%2f`;
const endings =
  '; ;x ;x=1;y %3b %3Bx . .. %2e %20 %09 %0a %0d%0a %00 %3f %3Fx %23 # #x % %zz %2 %25 %c0%af %ff * : ~ .json';
const tails = '/ // /. /.. /../ /../.. /%2e%2e /..%2f /..; /..%3f /... /.x /x /;x';
const detours =
  '/admin/help/.. /assets/.. /open/.. /app/.. /status/.. /oauth2/.. /.shoal/health/.. /app/%2e%2e /open/..; /.. /. / //x /x/y/../..';
const queries = '? ?a=1 ?next=/../admin ?a=%2F&b=%zz ?a=1?b ?/admin';
const userHeaders =
  'x-forwarded-user X-Forwarded-Email x-forwarded-groups X_Forwarded_User x-original-url X-Rewrite-URL';

/** Ordinary requests with up to three changes to their spelling. */
export function generate(random: () => number, network: string): Generated {
  const pick = <T>(all: readonly T[]): T => all[Math.floor(random() * all.length)] as T;
  const word = (words: string): string => pick(words.split(/\s+/));
  const maybe = (share: number): boolean => random() < share;
  const replaceOne = (text: string, pattern: RegExp, by: (found: string) => string): string => {
    const found = pick([...text.matchAll(pattern)]);
    return found
      ? text.slice(0, found.index) + by(found[0]) + text.slice(found.index + found[0].length)
      : text;
  };
  const hex = (letter: string): string => letter.charCodeAt(0).toString(16);
  const changes: readonly ((path: string) => string)[] = [
    (path) => replaceOne(path, /[a-z]/g, (letter) => letter.toUpperCase()),
    (path) =>
      replaceOne(
        path,
        /[a-z.]/g,
        (letter) => word('% % %25') + pick([hex(letter), hex(letter).toUpperCase()]),
      ),
    (path) => replaceOne(path, /\//g, () => word(separators)).replace(/^(?!\/)/, '/'),
    (path) => replaceOne(path, /\/[^/]*/g, (segment) => segment + word(endings)),
    (path) => path + word(tails),
    (path) => word(detours) + path,
  ];
  const [name, paths] = pick(places);
  let path = word(paths);
  for (let left = pick([0, 0, 1, 1, 1, 2, 2, 3]); left > 0; left -= 1) path = pick(changes)(path);
  const spell = (): string =>
    maybe(0.8)
      ? name
      : pick([
          ...[name.toUpperCase(), replaceOne(name, /[a-z]/g, (letter) => letter.toUpperCase())],
          ...'. :8080 :80 .:8080 :0 :99999 : .. :x :80:80 %2e /x ,plain.example @plain.example'
            .split(' ')
            .map((end) => name + end),
          ...[`.${name}`, `x@${name}`, name.replace('.', '..'), '[::1]', '[::1]:8080', `${network}.1`],
        ]);
  const host = spell();
  const isSecure = maybe(name === 'members.example' ? 0.85 : 0.05);
  const authority = maybe(0.1) ? pick([host, host, spell(), pick(places)[0]]) : undefined;
  const origin =
    authority === undefined ? '' : `${isSecure ? 'https' : word('http http HTTP')}://${authority}`;
  const [hasPassword, hasSession] = [maybe(0.5), maybe(0.5)];
  const method = word('GET GET GET GET HEAD POST OPTIONS');
  const basic = (secret: string): string => `Basic ${Buffer.from(`ops:${secret}`).toString('base64')}`;
  return {
    method,
    target: origin + path + (maybe(0.2) ? word(queries) : ''),
    client: `${network}.${pick(Object.values(clients))}`,
    serverName: isSecure ? name : undefined,
    hasCertificate: isSecure && maybe(0.5),
    hasPassword,
    hasSession,
    headers: {
      host,
      ...(maybe(0.3) && { authorization: basic('wrong') }),
      ...(hasPassword && { authorization: basic(password) }),
      ...(hasSession && { cookie: '_oauth2_proxy=good' }),
      ...(maybe(0.2) && { [word('x-canary X-Canary')]: word('1 1 2') }),
      ...(maybe(0.3) && { [word(userHeaders)]: forged }),
      ...(maybe(0.1) && { [word('x-forwarded-for x-real-ip')]: `${network}.${clients.office}` }),
      ...(method === 'POST' && { 'content-length': '0' }),
      ...(method === 'OPTIONS' &&
        maybe(0.7) && { origin: 'https://friend.example', 'access-control-request-method': 'PUT' }),
    },
  };
}
