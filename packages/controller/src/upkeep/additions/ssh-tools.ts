import { type ErrorReason, type NewHostProxy, ShoalError } from '@shoal/common';
import type { AddCluster } from '@shoal/hosts/add';
import type { CheckCluster } from '@shoal/hosts/check';
import type { Connect, Ssh } from '@shoal/hosts/ssh';
import type { Actor } from '../../base/callers/actor.js';
import type { Operations } from '../../base/callers/operations.js';
import type { AdditionHost } from './addition.js';
import { deleteScript } from './key-pair.js';
import type { HostTools } from './work.js';

/** The credentials for one check, installation or clean-up. */
export interface HostAccess {
  readonly actor: Actor;
  readonly publicKey: string;
  /** @throws ShoalError if it can't be decrypted */
  readonly privateKey: () => string;
  readonly proxy: () => NewHostProxy | undefined;
  readonly sudoPassword: string | undefined;
  readonly signal: AbortSignal;
}

/** They replace remedies that refer to the files of an operator's own SSH. */
const remedies: Readonly<Record<string, string>> = {
  'ssh-login-refused': 'Run the command that allows the key on the host, as this SSH user.',
  'ssh-host-key-changed':
    'The connection may be intercepted. If the host was reinstalled, cancel this addition and start a new one.',
};

/** Works on hosts with the code of `shoal host`, but only with the addition's key and confirmed host keys. */
export function sshTools(access: HostAccess, operations: Operations): HostTools {
  const { actor, signal } = access;
  const cluster = {
    call: (name, input) => operations.call(name, input, actor, signal),
    watch: (name, input, until) => operations.watch(name, input, actor, until),
  } as AddCluster;
  const checkCluster: CheckCluster = {
    requirements: (input) => cluster.call('host.requirements', input),
    probe: (input) => cluster.call('host.probe', input),
  };
  const optionsOf = (ssh: Ssh, hosts: readonly AdditionHost[]) => ({
    targets: hosts.map(({ target }) => target),
    connect: withRemedies(ssh.connect),
    signal,
  });
  return {
    async scan(target) {
      const key = await withSsh(access, [], (ssh) => ssh.unknownKey(target, signal));
      if (key === undefined) throw new ShoalError('ssh-host-key-unknown', "Its host key couldn't be read");
      return key;
    },
    async check(hosts) {
      const { checkHosts } = await import('@shoal/hosts/check');
      return withSsh(access, hosts, (ssh) => checkHosts({ ...optionsOf(ssh, hosts), cluster: checkCluster }));
    },
    async install(hosts, onEvent) {
      const { addHosts } = await import('@shoal/hosts/add');
      const joined = hosts.filter((host) => host.joined).map(({ target }) => target.name);
      return withSsh(access, hosts, (ssh) =>
        addHosts({ ...optionsOf(ssh, hosts), joined, cluster, onEvent, proxy: access.proxy() }),
      );
    },
    // Without sudo: it may be refused or need a password, and root shouldn't edit a file that the user controls.
    deleteKey: (host) =>
      withSsh({ ...access, asUser: true }, [host], async (ssh) => {
        const remote = await ssh.connect(host.target, signal);
        const { code, stderr } = await remote.run(deleteScript(access.publicKey), { timeoutMs: 15_000 });
        if (code !== 0) throw new Error(stderr);
      }),
  };
}

async function withSsh<T>(
  { privateKey, sudoPassword, asUser = false }: HostAccess & { readonly asUser?: boolean },
  trusted: readonly AdditionHost[],
  use: (ssh: Ssh) => Promise<T>,
): Promise<T> {
  const { Ssh } = await import('@shoal/hosts/ssh');
  const knownHosts = trusted.map(({ hostKey }) => (hostKey?.confirmed ? `${hostKey.line}\n` : '')).join('');
  const ssh = new Ssh({
    isolated: { privateKey: privateKey(), knownHosts },
    sudoPassword: async () => sudoPassword,
    asUser,
  });
  try {
    return await use(ssh);
  } finally {
    await ssh.close();
  }
}

function withRemedies(connect: Connect): Connect {
  return (target, signal) =>
    connect(target, signal).catch((thrown: unknown) => {
      const { reason, message } = ShoalError.from(thrown);
      const hint = remedies[reason];
      throw hint === undefined ? thrown : new ShoalError(reason as ErrorReason, message, { hint });
    });
}
