import { join } from 'node:path';
import { createCgroup } from './cgroup.js';
import { type CommandOptions, type CommandResult, run } from './command.js';
import type { Host } from './host.js';
import { ownName, type RunRecord, runCgroup } from './run-record.js';

/** Two ends of a connection, by address. */
type Pair = readonly [from: string, to: string];

/**
 * The lab's network: a namespace with a bridge, one port for each host, and the lab itself at `address`. It
 * has no connection to other networks.
 */
export class Fabric {
  /** Name of the network namespace. */
  readonly namespace: string;
  /** The lab's own address in it, as the hosts see it. */
  readonly address: string;
  readonly #subnet: string;
  readonly #record: RunRecord;
  readonly #isStranger: boolean;
  #bridges = 0;

  /** `isPublic`: its addresses aren't private ones. `isStranger`: see `LabOptions`. */
  constructor(record: RunRecord, isPublic = false, isStranger = false) {
    this.#isStranger = isStranger;
    this.#record = record;
    this.namespace = ownName(record, 'fabric');
    // Namespaces can't collide; the separate subnet only distinguishes the runs in logs.
    this.#subnet = isPublic ? '203.0.113' : `10.99.${1 + (Number.parseInt(record.id, 16) % 250)}`;
    this.address = `${this.#subnet}.1`;
  }

  /** The address of the host with this number, counted from 0. */
  hostAddress(index: number): string {
    return `${this.#subnet}.${10 + index}`;
  }

  /** Creates the namespace, the bridge and the rules for cut connections. */
  async create(): Promise<void> {
    await run(['ip', 'netns', 'add', this.namespace]);
    await this.#ip('link', 'add', 'bridge0', 'type', 'bridge', 'stp_state', '0', 'forward_delay', '0');
    await this.#ip('address', 'add', `${this.address}/24`, 'dev', 'bridge0');
    await this.#ip('link', 'set', 'bridge0', 'up');
    await this.#ip('link', 'set', 'lo', 'up');
    await this.#nft(`table bridge lab {
      set broken { type ipv4_addr . ipv4_addr; }
      set narrow { type ipv4_addr; }
      chain forward {
        type filter hook forward priority 0; policy accept;
        ip saddr . ip daddr @broken drop
        ip saddr @narrow meta length > 1280 drop
        ip daddr @narrow meta length > 1280 drop
      }
    }`);
  }

  /**
   * Creates a namespace for a host and connects it: `host0` in the namespace, `port<index>` at the bridge,
   * still down.
   */
  async attach(namespace: string, index: number): Promise<void> {
    const port = portName(index);
    await run(['ip', 'netns', 'add', namespace]);
    await this.#ip('link', 'add', port, 'type', 'veth', 'peer', 'name', 'host0', 'netns', namespace);
    await this.#ip('link', 'set', port, 'master', 'bridge0');
    const inside = (...argv: string[]): Promise<unknown> => run(['ip', '-n', namespace, ...argv]);
    await inside('address', 'add', `${this.hostAddress(index)}/24`, 'dev', 'host0');
    await inside('link', 'set', 'host0', 'up');
    await inside('link', 'set', 'lo', 'up');
  }

  /**
   * Lets the lab's packets pass Shoal's firewall on a host: they have another port while that looks at them.
   * `visitor`: another host's connections to one TCP port pass too, until the next boot.
   */
  async passFirewall(namespace: string, visitor?: { address: string; port: number }): Promise<void> {
    if (this.#isStranger) return;
    const swap = ['tcp', 'udp'].map(
      (one) => `ip saddr ${this.address} ${one} dport set ${one} dport ^ 0x8000;`,
    );
    if (visitor) {
      const ports = `{ ${visitor.port}, ${visitor.port ^ 0x8000} }`;
      swap.push(`ip saddr ${visitor.address} tcp dport ${ports} tcp dport set tcp dport ^ 0x8000;`);
    }
    const chain = (name: string, priority: number): string =>
      `chain ${name} { type filter hook prerouting priority ${priority}; ${swap.join(' ')} }`;
    const input = `table ip lab\ndelete table ip lab\ntable ip lab {\n${chain('hide', -146)}\n${chain('show', -144)}\n}\n`;
    await run(['ip', 'netns', 'exec', namespace, 'nft', '-f', '-'], { input });
  }

  /** Connects or disconnects a host's port. */
  async setPort(index: number, up: boolean): Promise<void> {
    await this.#ip('link', 'set', portName(index), up ? 'up' : 'down');
  }

  /**
   * Puts these hosts into a private network, such as `172.31.0`, behind 1:1 NAT as at cloud providers. A router takes
   * each one's `address`, and also forwards what the host itself sends there. `cut` only affects that address.
   */
  async translate(hosts: readonly Host[], network: string): Promise<void> {
    const bridge = await this.#addBridge();
    for (const host of hosts) {
      const number = Number(host.address.split('.')[3]);
      const [own, gateway] = [`${network}.${number}`, `${network}.${number + 100}`];
      const [inner, router] = [host.namespace, `${host.namespace}.router`];
      await run(['ip', 'netns', 'add', router]);
      await this.exec(`set -e
        ip -n ${inner} link set host0 netns ${router}
        ip link add inner${number} up master ${bridge} type veth peer name host0 netns ${inner}
        ip link add router${number} up master ${bridge} type veth peer name lan netns ${router}
        printf '%s\\n' 'address add ${host.address}/24 dev host0' 'address add ${gateway}/24 dev lan' \\
          'link set host0 up' 'link set lan up' | ip -n ${router} -batch -
        printf '%s\\n' 'address add ${own}/24 dev host0' 'link set host0 up' 'route add default via ${gateway}' |
          ip -n ${inner} -batch -
        ip netns exec ${router} sh -c 'echo 1 > /proc/sys/net/ipv4/ip_forward'
        ip netns exec ${router} nft 'table ip nat {
          chain inward { type nat hook prerouting priority -100; ip daddr ${host.address} dnat to ${own}; }
          chain outward { type nat hook postrouting priority 100; ip saddr ${own} snat to ${host.address}; }
        }'`);
      host.privateAddress = own;
    }
  }

  /** Connects these hosts to all others by a line with this delay in each direction. Needs `vde-wirefilter`. */
  async delay(hosts: readonly Host[], milliseconds: number): Promise<void> {
    const bridge = await this.#addBridge();
    const [near, far, socket] = [`${bridge}-near`, `${bridge}-far`, join(this.#record.workDir, bridge)];
    const joinCgroups = createCgroup(`${runCgroup(this.#record)}/${bridge}`).map(
      (procs) => `echo $$ > ${procs}`,
    );
    const ports = hosts.map(({ address }) => portName(Number(address.split('.')[3]) - 10));
    await this.exec(`set -e; ${joinCgroups.join('; ')}
      for tap in ${near} ${far}; do ip tuntap add $tap mode tap; done
      vde_switch --daemon --hub --tap ${near} --sock ${socket} > /dev/null 2>&1
      until [ -S ${socket}/ctl ]; do sleep 0.05; done
      wirefilter --daemon -v ${socket}:tap://${far} -d ${milliseconds} > /dev/null 2>&1
      ip link set ${far} master bridge0 up
      for port in ${near} ${ports.join(' ')}; do ip link set $port master ${bridge} up; done`);
  }

  /** Blocks all packets between the two, or with `oneWay` those from the first to the second. */
  async cut(from: Host, to: Host, oneWay: boolean): Promise<void> {
    await this.#change('add', pairs(from, to, oneWay));
  }

  /** Undoes `cut` between the two, in both directions. */
  async heal(one: Host, other: Host): Promise<void> {
    // Adds it first, because nft can't delete missing elements.
    await this.#change('add', pairs(one, other, false));
    await this.#change('delete', pairs(one, other, false));
  }

  /** Silently drops packets of more than 1,280 bytes between this host and the others, or (false) ends that. */
  async limitMtu({ address }: Host, isLimited: boolean): Promise<void> {
    await this.#nft(`${isLimited ? 'add' : 'delete'} element bridge lab narrow { ${address} }`);
  }

  /** Undoes every `cut`. */
  async healAll(): Promise<void> {
    await this.#nft('flush set bridge lab broken');
  }

  /** Runs a command in the lab's own namespace, on this machine's file system. A string goes to `sh -c`. */
  exec(command: string | readonly string[], options: CommandOptions = {}): Promise<CommandResult> {
    const argv = typeof command === 'string' ? ['sh', '-c', command] : command;
    return run([...this.enter(), ...argv], options);
  }

  /** The start of a command line that runs a command in the lab's own namespace. */
  enter(): string[] {
    return ['nsenter', `--net=/run/netns/${this.namespace}`, '--'];
  }

  async #addBridge(): Promise<string> {
    this.#bridges += 1;
    const name = `net${this.#bridges}`;
    await this.#ip('link', 'add', name, 'up', 'type', 'bridge', 'stp_state', '0', 'forward_delay', '0');
    return name;
  }

  async #change(verb: 'add' | 'delete', elements: readonly Pair[]): Promise<void> {
    const list = elements.map((pair) => pair.join(' . ')).join(', ');
    await this.#nft(`${verb} element bridge lab broken { ${list} }`);
  }

  async #ip(...argv: string[]): Promise<void> {
    await run(['ip', '-n', this.namespace, ...argv]);
  }

  async #nft(rules: string): Promise<void> {
    await this.exec(['nft', '-f', '-'], { input: rules });
  }
}

function portName(index: number): string {
  return `port${index}`;
}

function pairs(from: Host, to: Host, oneWay: boolean): Pair[] {
  const there: Pair = [from.address, to.address];
  return oneWay ? [there] : [there, [to.address, from.address]];
}
