import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer, get, type IncomingHttpHeaders, type IncomingMessage } from 'node:http';
import { get as getSecure, type RequestOptions } from 'node:https';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { until } from '@shoal/common/testing/until';
import { FakeProvider } from '@shoal/controller/testing/callers';
import type { Test } from 'tap';

const oauth2Proxy = fileURLToPath(new URL('../../../out/oauth2-proxy/bin/oauth2-proxy', import.meta.url));

/** `summary`: the status, and for 200 the body. */
export interface Answer {
  readonly summary: string;
  readonly headers: IncomingHttpHeaders;
}

/** Sends a request to `options.host`, because no DNS knows the URL's name. */
export async function send(url: string, options: RequestOptions): Promise<Answer> {
  const { protocol, host, port, pathname, search } = new URL(url);
  const all = {
    ...options,
    port,
    path: pathname + search,
    headers: { ...options.headers, host },
    agent: false,
  };
  const request = protocol === 'https:' ? getSecure(all) : get(all);
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  const { statusCode, headers } = response;
  const body = (await text(response)).trim();
  return { summary: statusCode === 200 ? `200 ${body}` : `${statusCode}`, headers };
}

/** A backend on port 8091 that answers with the path and the user. */
export function startWiki(t: Test, host: string): void {
  const wiki = createServer(({ url, headers }, response) =>
    response.end(`wiki ${url} ${headers['x-forwarded-user'] ?? ''}`),
  ).listen(8091, host);
  t.teardown(() => void wiki.close().closeAllConnections());
}

/** The real oauth2-proxy on port 4180; its blueprint would need systemd. Of its users, only ann is in the group admins. */
export async function startLogin(t: Test, host: string): Promise<FakeProvider> {
  const provider = await FakeProvider.start(t);
  provider.people.set('ann', { email: 'ann@example.com', groups: ['admins'] });
  provider.people.set('bob', { email: 'bob@example.com', groups: ['staff'] });
  const flags = [
    ...[`--http-address=${host}:4180`, '--provider=oidc', `--oidc-issuer-url=${provider.issuer}`],
    ...['--client-id=shoal', '--email-domain=*', '--code-challenge-method=S256'],
    ...['--set-xauthrequest', '--skip-provider-button'],
  ];
  const env = { OAUTH2_PROXY_CLIENT_SECRET: 'client-secret', OAUTH2_PROXY_COOKIE_SECRET: 'sixteen-letters!' };
  const child = spawn(oauth2Proxy, flags, { env, stdio: 'ignore' });
  t.teardown(() => void child.kill());
  await until('oauth2-proxy to listen', () => send(`http://${host}:4180/ping`, { host }), {
    retryErrors: true,
  });
  return provider;
}

/** Follows the redirects of a login like a browser, and returns the summary of the last answer. */
export async function logIn(
  provider: FakeProvider,
  user: string,
  start: string,
  options: RequestOptions,
): Promise<string> {
  const cookies: string[] = [];
  let url = start;
  for (let redirects = 0; redirects < 6; redirects += 1) {
    const { summary, headers } = await send(url, {
      ...options,
      headers: { accept: 'text/html', cookie: cookies.join('; ') },
    });
    if (headers.location === undefined) return summary;
    cookies.push(...(headers['set-cookie'] ?? []).map((cookie) => cookie.replace(/;.*/, '')));
    url = new URL(headers.location, url).href;
    if (url.startsWith(provider.issuer)) url = provider.approve(url, user);
  }
  throw new Error(`Too many redirects, the last to ${url}`);
}
