import { hostAuthorities, type ProxySettings } from '@shoal/common';
import { basicLogin } from '../../base/outgoing/basic-login.js';
import { proxyFor } from '../../base/outgoing/send.js';
import { hostAlias } from './host-keys.js';
import { parseRemote } from './remote.js';
import type { Credentials, Settings } from './source.js';

/** What one run of git gets in addition. Secrets are never among its arguments. */
export interface Access {
  /** By name. They are in its working directory while it runs. */
  readonly files: Readonly<Record<string, string>>;
  readonly config: Readonly<Record<string, string>>;
  readonly env: Readonly<Record<string, string>>;
}

const sshOptions = [
  'BatchMode=yes',
  'IdentityFile=key',
  'IdentitiesOnly=yes',
  'IdentityAgent=none',
  'PreferredAuthentications=publickey',
  'StrictHostKeyChecking=yes',
  'UserKnownHostsFile=known_hosts',
  'GlobalKnownHostsFile=/dev/null',
  `HostKeyAlias=${hostAlias}`,
  'CheckHostIP=no',
  'UpdateHostKeys=no',
  'ConnectTimeout=10',
  'ServerAliveInterval=10',
];

/** How git reaches the server: only by the address's protocol, and only with the source's keys. */
export async function accessOf(
  { url, hostKey, user, ca }: Settings,
  { privateKey, token }: Credentials,
  proxy: ProxySettings | undefined,
): Promise<Access> {
  if (parseRemote(url).protocol === 'ssh') {
    const ssh = `ssh -F /dev/null ${sshOptions.map((option) => `-o ${option}`).join(' ')}`;
    return {
      files: { key: privateKey, known_hosts: `${hostKey}\n` },
      config: { 'ssh.variant': 'ssh' },
      env: { GIT_ALLOW_PROTOCOL: 'ssh', GIT_SSH_COMMAND: ssh },
    };
  }
  const through = await proxyFor(new URL(url), { proxy, variables: 'always' });
  // Without a port, git would choose 1080.
  const port = through?.port || (through?.protocol === 'https:' ? 443 : 80);
  const login = through?.username ? `${through.username}:${through.password}@` : '';
  return {
    files: { 'ca.pem': [...(await hostAuthorities()), ca].join('\n') },
    config: {
      // A redirect would take the token elsewhere.
      'http.followRedirects': 'false',
      'http.lowSpeedLimit': '1',
      'http.lowSpeedTime': '30',
      ...(token !== '' && { 'http.extraHeader': `Authorization: ${basicLogin(user, token)}` }),
      ...(through && { 'http.proxy': `${through.protocol}//${login}${through.hostname}:${port}` }),
    },
    env: { GIT_ALLOW_PROTOCOL: 'https', GIT_SSL_CAINFO: 'ca.pem', GIT_PROXY_SSL_CAINFO: 'ca.pem' },
  };
}
