import { execFileSync } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type HostUnderTrial, manifestOf } from '../shared/host-under-trial.js';
import { confined } from './contender.js';
import { rulePorts, user } from './rule-cases.js';

const root = fileURLToPath(new URL('../../..', import.meta.url));

/** Where `node scripts/programs/oauth2-proxy.mjs --install` puts it. */
export const oauth2Proxy: string = join(root, 'out/oauth2-proxy/bin/oauth2-proxy');

/** The backend and the checker, as a server of nginx. It answers with the path and the header X-Team. */
export function ruleBackend(address: string): string {
  const rows = Array.from({ length: 50 }, (_, index) => {
    const id = createHash('sha256').update(`${index}`).digest('hex').slice(0, 8);
    return `<li class=product><a href=/products/${id}>Product ${index}</a></li>`;
  });
  return `server {
        listen ${address}:${rulePorts.backend};
        location = /verify { add_header X-Team checked; return 204; }
        location = /app/text { default_type text/html; return 200 "${rows.join('')}"; }
        location / { return 200 "$request_uri $http_x_team"; }
    }`;
}

/** Writes a self-signed certificate for app.example with its key, and returns the file's path. */
export function writeCertificate(directory: string): string {
  const path = join(directory, 'app.pem');
  const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', '-'];
  const request = ['req', '-x509', ...key, '-days', '90', '-subj', '/CN=app.example'];
  writeFileSync(path, execFileSync('openssl', request, { stdio: 'pipe' }));
  return path;
}

/**
 * Starts oauth2-proxy, and returns the cookie of a session. Its own form for passwords makes the session, so that no
 * provider is needed. Such a session has no tokens, and is smaller than one from a provider.
 */
export async function startLogin(host: HostUnderTrial, core: string): Promise<string> {
  const url = `http://${host.address}:${rulePorts.login}`;
  const users = join(host.directory, 'users');
  writeFileSync(users, `${user.name}:{SHA}${createHash('sha1').update(user.password).digest('base64')}\n`);
  const unused = ['oidc_issuer_url', 'login_url', 'redeem_url', 'oidc_jwks_url'].map((key) => [
    key,
    `${url}/unused`,
  ]);
  const config = Object.entries({
    ...Object.fromEntries(unused),
    http_address: url,
    provider: 'oidc',
    skip_oidc_discovery: true,
    client_id: 'unused',
    client_secret: 'unused',
    email_domains: ['*'],
    htpasswd_file: users,
    htpasswd_user_groups: ['staff'],
    cookie_secret: randomBytes(16).toString('hex'),
    set_xauthrequest: true,
    request_logging: false,
  }).map(([key, value]) => `${key} = ${JSON.stringify(value)}\n`);
  const params = { config: config.join(''), command: `${oauth2Proxy} --config`, healthUrl: `${url}/ping` };
  await host.converge(confined(await manifestOf('by-hand', params), core));
  const body = new URLSearchParams({ username: user.name, password: user.password });
  const response = await fetch(`${url}/oauth2/sign_in`, { method: 'POST', body, redirect: 'manual' });
  const cookie = /^_oauth2_proxy=[^;]+/m.exec(response.headers.getSetCookie().join('\n'))?.[0];
  if (cookie === undefined) throw new Error(`oauth2-proxy answers ${response.status}, without a session`);
  return cookie;
}

/** wrk can't present a certificate, so HAProxy makes its TLS connections to the load balancers at these addresses. */
export async function startTunnels(
  host: HostUnderTrial,
  addresses: readonly string[],
  pem: string,
  core: string,
): Promise<void> {
  const tunnel = (address: string, port: number, options = '') => `listen ${address}-${port}
    bind ${address}:${port}
    server balancer ${address}:${rulePorts.tls} ssl verify none sni str(app.example) ${options}
`;
  const config = `defaults
    timeout connect 5s
    timeout client 60s
    timeout server 60s
frontend health
    mode http
    bind ${host.address}:${rulePorts.tunnel}
    monitor-uri /healthz
${addresses.map((one) => tunnel(one, rulePorts.tunnel, `crt ${pem}`) + tunnel(one, rulePorts.anonymousTunnel)).join('')}`;
  const healthUrl = `http://${host.address}:${rulePorts.tunnel}/healthz`;
  await host.converge(
    confined(await manifestOf('by-hand', { config, command: 'haproxy -W -db -f', healthUrl }), core),
  );
}
