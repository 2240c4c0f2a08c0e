import type { Host } from '../../machine/host.js';

/** A TCP port that something listens on. */
export interface Target {
  readonly host: Host;
  /** The service, `SERVICE's proxy`, or empty for Shoal's own programs. */
  readonly owner: string;
  readonly address: string;
  readonly port: number;
}

/** Who connects: a command line that runs a shell as that one. */
export interface Prober {
  readonly name: string;
  readonly host: Host;
  readonly shell: readonly string[];
}

/** The address that `addIPv6` gives a host. */
export const ipv6Of = ({ address }: Host): string => `fd00:99::${address.split('.')[3]}`;

export async function addIPv6(host: Host): Promise<void> {
  await host.exec(`ip address replace ${ipv6Of(host)}/64 dev host0 nodad`);
}

/** What listens on a host, according to the host itself. `ownerOf`: gets the name of a unit. */
export async function targetsOn(host: Host, ownerOf: (unit: string) => string): Promise<Target[]> {
  const { stdout } = await host.exec('ss -ltnH --cgroup');
  return [
    ...stdout.matchAll(/ \[?([\w.:*]+?)\]?(?:%\w+)?:(\d+) .*cgroup:\S*?([^/\s]+\.(?:service|socket|scope))/g),
  ].flatMap(([, at = '', port, unit = '']) => {
    const all = {
      '0.0.0.0': [host.address, '127.0.0.1'],
      '*': [host.address, '127.0.0.1', ipv6Of(host), '::1'],
    };
    const addresses = at === '::' ? all['*'] : (all[at as keyof typeof all] ?? [at]);
    return addresses.map((address) => ({ host, owner: ownerOf(unit), address, port: Number(port) }));
  });
}

/** The targets that accept a connection from the prober. Its shell needs BusyBox's `nc`, or bash. */
export async function reachedBy({ host, shell }: Prober, targets: readonly Target[]): Promise<Target[]> {
  const visible = targets.filter((one) => one.host === host || !/^(127\.|247\.|::1$)/.test(one.address));
  const connect = shell.includes('bash')
    ? 'timeout 5 bash -c ": > /dev/tcp/$1/$2"'
    : 'nc -w 5 $1 $2 -e /bin/true';
  const tries = visible.map(({ address, port }, index) => `try ${address} ${port} && echo ${index}`);
  const { stdout } = await host.exec(
    [...shell, '-c', `try() { ${connect} 2> /dev/null; }\n${tries.join('\n')}\ntrue`],
    {
      timeoutMs: 180_000,
    },
  );
  return stdout.split('\n').flatMap((line) => (line && visible[Number(line)]) || []);
}
