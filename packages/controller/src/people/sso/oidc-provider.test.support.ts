import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { createServer, get } from 'node:https';
import type { AddressInfo } from 'node:net';
import OidcProvider, { type ClientMetadata } from 'oidc-provider';
import type { Test } from 'tap';

/** `oidc-provider`, a certified OpenID provider, on 127.0.0.1. Its client is `shoal`, with the secret `client-secret`. */
export interface RealProvider {
  readonly issuer: string;
  /** The claims of each subject. */
  readonly people: Map<string, Record<string, unknown>>;
  approve(loginUrl: string, subject: string): Promise<string>;
  /** How many refresh tokens it has accepted. */
  refreshes(): number;
}

interface Options {
  readonly tls: { readonly cert: string; readonly key: string };
  /** Where the console is. */
  readonly publicUrl: string;
  /** In its issuer. Default: 127.0.0.1. */
  readonly hostname?: string;
  /** Further clients, as differences from `shoal`. */
  readonly clients?: readonly ClientMetadata[];
}

/** Runs it until the test ends. */
export async function startOidcProvider(t: Test, options: Options): Promise<RealProvider> {
  const { tls, publicUrl, hostname = '127.0.0.1', clients = [] } = options;
  const server = createServer(tls).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.teardown(() => server.close().closeAllConnections());
  const issuer = `https://${hostname}:${(server.address() as AddressInfo).port}`;
  const people: RealProvider['people'] = new Map();
  const shoal = {
    client_id: 'shoal',
    client_secret: 'client-secret',
    redirect_uris: [`${publicUrl}/api/v1/sso/callback`],
    grant_types: ['authorization_code', 'refresh_token'],
  };
  const provider = new OidcProvider(issuer, {
    clients: [shoal, ...clients.map((client) => ({ ...shoal, ...client }))],
    claims: { profile: ['preferred_username', 'groups'], email: ['email'] },
    features: { devInteractions: { enabled: false } },
    enabledJWA: { idTokenSigningAlgValues: ['RS256', 'HS256'] },
    findAccount: (_context, sub) =>
      people.has(sub) ? { accountId: sub, claims: () => ({ sub, ...people.get(sub) }) } : undefined,
  });
  let refreshes = 0;
  provider.on('grant.success', ({ oidc }) => {
    if (oidc.params?.['grant_type'] === 'refresh_token') refreshes += 1;
  });
  const serve = provider.callback();
  server.on('request', async (request, response) => {
    if (!request.url?.startsWith('/interaction/')) return serve(request, response);
    const accountId = String(request.headers['x-subject']);
    const { params } = await provider.interactionDetails(request, response);
    const grant = new provider.Grant({ accountId, clientId: String(params['client_id']) });
    grant.addOIDCScope(String(params['scope']));
    const result = { login: { accountId }, consent: { grantId: await grant.save() } };
    return provider.interactionFinished(request, response, result);
  });
  return { issuer, people, approve, refreshes: () => refreshes };
}

/** Stands for a person at the login page: returns the address that the browser is sent back to. */
export async function approve(loginUrl: string, subject: string): Promise<string> {
  const cookies = new Map<string, string>();
  let url = new URL(loginUrl);
  if (url.port === '') throw new Error(`The login didn't lead to the provider: ${loginUrl}`);
  for (const { host, port } = url; url.host === host;) {
    const headers = { host, 'x-subject': subject, cookie: [...cookies.values()].join('; ') };
    const address = `https://127.0.0.1:${port}${url.pathname}${url.search}`;
    const sent = get(address, { headers, agent: false, rejectUnauthorized: false });
    const [answer] = (await once(sent, 'response')) as [IncomingMessage];
    const { location, 'set-cookie': set = [] } = answer.resume().headers;
    if (location === undefined) throw new Error(`${url.pathname} answered ${answer.statusCode}`);
    for (const cookie of set) cookies.set(cookie.replace(/=.*/, ''), cookie.replace(/;.*/, ''));
    url = new URL(location, url);
  }
  return url.href;
}
