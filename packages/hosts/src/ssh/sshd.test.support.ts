import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { accessSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { hostKeyOf } from './host-key.js';
import type { Target } from './target.js';

/** An sshd on loopback. Its scripts run on this machine as the current user, so they must be harmless. */
export interface Sshd {
  /** Without a fingerprint. */
  readonly target: Target & { readonly port: number; readonly user: string };
  readonly fingerprint: string;
  /** The login's home, with the client's `key`, `authorized_keys`, `known_hosts` (empty) and `ssh_config`. */
  readonly directory: string;
  /** An `ssh_config` that uses only this directory. */
  readonly configFile: string;
  /** Logs in without a question: `new Ssh({ isolated })`. */
  readonly isolated: { readonly privateKey: string; readonly knownHosts: string };
  /** How many connections are open. */
  connections(): number;
  /** Breaks all open connections. */
  disconnect(): void;
}

/** How an sshd differs from the default. */
export interface SshdOptions {
  /** Lines of `sshd_config`. */
  readonly config?: string;
  /** Commands that run before each of the client's, like a profile. */
  readonly profile?: string;
  /** The login appears not to be root, and a stand-in for sudo asks for this password. */
  readonly sudoPassword?: string;
}

/** Starts a real sshd with its own keys, until the test ends. The login appears to be root. */
export async function startSshd(
  t: { teardown(end: () => void): void },
  options: SshdOptions = {},
): Promise<Sshd> {
  accessSync('/usr/sbin/sshd');
  const directory = mkdtempSync(join(tmpdir(), 'shoal-sshd-'));
  writeFiles(directory, options);
  const sockets: Socket[] = [];
  const server = createServer({ noDelay: true }, (socket) => {
    sockets.push(socket);
    const args = ['-i', '-f', join(directory, 'sshd_config'), '-E', join(directory, 'log')];
    const sshd = spawn('/usr/sbin/sshd', args, { stdio: ['pipe', 'pipe', 'ignore'] });
    sshd.stdout
      .pipe(socket)
      .pipe(sshd.stdin)
      .on('error', () => {});
    socket
      .on('error', () => {})
      .on('close', () => {
        sshd.stdin.destroy();
        sshd.stdout.destroy();
      });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const disconnect = (): void => {
    for (const socket of sockets.splice(0)) socket.destroy();
  };
  t.teardown(() => {
    server.close();
    disconnect();
    rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
  });
  const { port } = server.address() as AddressInfo;
  const knownHosts = `[127.0.0.1]:${port} ${readFileSync(join(directory, 'host.pub'), 'utf8')}`;
  return {
    target: { name: 'web-1', host: '127.0.0.1', port, user: userInfo().username },
    fingerprint: hostKeyOf(knownHosts).fingerprint,
    directory,
    configFile: join(directory, 'ssh_config'),
    isolated: { privateKey: readFileSync(join(directory, 'key'), 'utf8'), knownHosts },
    connections: () => sockets.filter(({ destroyed }) => !destroyed).length,
    disconnect,
  };
}

function writeFiles(home: string, { config = '', profile = '', sudoPassword }: SshdOptions): void {
  if (userInfo().uid === 0) mkdirSync('/run/sshd', { recursive: true });
  for (const key of ['host', 'key'])
    execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-C', key, '-f', join(home, key)]);
  const files = {
    authorized_keys: readFileSync(join(home, 'key.pub'), 'utf8'),
    known_hosts: '',
    ssh_config: `IdentityFile ${home}/key
      IdentityAgent none
      UserKnownHostsFile ${home}/known_hosts
      GlobalKnownHostsFile /dev/null\n`,
    sshd_config: `${config}
      HostKey ${home}/host
      AuthorizedKeysFile ${home}/authorized_keys
      AuthenticationMethods publickey
      KexAlgorithms curve25519-sha256
      StrictModes no
      PermitUserRC no
      SetEnv HOME=${home}
      ForceCommand exec /bin/sh ${home}/login\n`,
    login: `PATH=${home}:$PATH\n${profile}\neval "$SSH_ORIGINAL_COMMAND"\n`,
    id: `#!/bin/sh\n[ "$1" = -u ] || exec /usr/bin/id "$@"\necho ${sudoPassword === undefined ? 0 : 1000}\n`,
    password: sudoPassword ?? '',
    sudo: `#!/bin/sh
      if [ "$2" = -n ]; then echo 'sudo: a password is required' >&2; exit 1; fi
      while printf %s "$4" >&2; IFS= read -r typed; do
        if [ "$typed" = "$(cat ${home}/password)" ]; then shift 4; exec "$@"; fi
        echo "$typed" >> ${home}/refused
      done
      exit 1\n`,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(home, name), text, { mode: 0o700 });
}
