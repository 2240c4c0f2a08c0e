import type { Host } from './host.js';

/** Who may log in, and how `ops` becomes root. */
export interface SshAccess {
  /** A line for `authorized_keys` of `ops` and root. Default: nobody can log in yet. */
  readonly publicKey?: string;
  /** Default: sudo asks for no password. */
  readonly sudoPassword?: string;
}

const setUp = `set -e
  useradd --system sshd
  useradd --create-home --shell /bin/bash ops
  if [ -n "$2" ]; then echo "ops:$2" | chpasswd; tag=; else tag=NOPASSWD:; fi
  echo "ops ALL=(ALL) $tag ALL" > /etc/sudoers.d/ops
  chmod 440 /etc/sudoers /etc/sudoers.d/ops
  for home in /root /home/ops; do mkdir -p -m 700 $home/.ssh; printf %s "$1" > $home/.ssh/authorized_keys; done
  chown -R ops: /home/ops
  cp /usr/share/openssh/sshd_config /etc/ssh/
  printf 'HostKey /etc/ssh/ssh_host_ed25519_key\\nKexAlgorithms curve25519-sha256\\n' > /etc/ssh/sshd_config.d/lab.conf
  ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key
  systemctl --no-reload enable ssh
  systemctl start ssh`;

/** Starts sshd on the hosts, also after reboots, and creates the user `ops`, who may use sudo. */
export async function enableSsh(hosts: readonly Host[], access: SshAccess = {}): Promise<void> {
  const key = access.publicKey === undefined ? '' : `${access.publicKey.trim()}\n`;
  await Promise.all(
    hosts.map(async (host) => {
      await unpack(host, 'openssh-server sudo');
      await host.exec(['sh', '-c', setUp, 'sh', key, access.sudoPassword ?? ''], { timeoutMs: 120_000 });
    }),
  );
}

/** Gives the host the SSH client, and its root a key pair. Returns the public key. */
export async function createOperator(host: Host): Promise<string> {
  await unpack(host, 'openssh-client');
  await host.exec("mkdir -p -m 700 /root/.ssh && ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519");
  return await host.read('/root/.ssh/id_ed25519.pub');
}

/** Adds the hosts' keys to root's `known_hosts` on the operator's host, by name and address. */
export async function trustHosts(operator: Host, hosts: readonly Host[]): Promise<void> {
  const lines = await Promise.all(
    hosts.map(
      async (host) => `${host.name},${host.address} ${await host.read('/etc/ssh/ssh_host_ed25519_key.pub')}`,
    ),
  );
  await operator.exec('cat >> /root/.ssh/known_hosts', { input: lines.join('') });
}

/** `SHA256:...` of the host's key. */
export async function fingerprintOf(host: Host): Promise<string> {
  return (await host.exec('ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub')).stdout.split(' ')[1] ?? '';
}

/** Unpacks packages and their dependencies without dpkg's setup, which takes most of the processor time. */
async function unpack(host: Host, packages: string): Promise<void> {
  const script = `set -e
    for name in $(apt-get --simulate install ${packages} | awk '$1 == "Inst" { print $2 }'); do
      dpkg-deb --fsys-tarfile /opt/debs/"$name"_*.deb |
        tar -x -C / --keep-directory-symlink --exclude=./usr/share/doc --exclude=./usr/share/locale --exclude=./usr/share/man
    done`;
  await host.exec(script, { timeoutMs: 120_000 });
}
