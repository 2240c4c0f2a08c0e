import { setTimeout as pause } from 'node:timers/promises';
import { announcedPort, formatAddress, type MemberView, parseAddress, servicesOfTags } from '@shoal/common';
import { connectionProblem } from '../host/connection-problem.js';

/** The ports that load balancers on this node send requests to, by service. */
export type BackendPorts = Readonly<Record<string, readonly number[]>>;

/** The ports that are in either. */
export function mergePorts(one: BackendPorts, other: BackendPorts): BackendPorts {
  const merged = new Map(Object.entries(one));
  for (const [name, ports] of Object.entries(other))
    merged.set(name, [...new Set([...(merged.get(name) ?? []), ...ports])]);
  return Object.fromEntries(merged);
}

export interface OfflineBackendsOptions {
  /** `serves` has another answer for a member. */
  readonly changed: () => void;
  /** Like `connectionProblem`, for host:port. Never rejects. Default: tries it. */
  readonly connect?: (address: string) => Promise<string | undefined>;
  /** Wait between two checks of an address, in milliseconds. Default 1000; ten times that once it is down. */
  readonly intervalMs?: number;
}

/** As many failures in a row mean that an address is down. */
const failuresUntilDown = 2;
const connectMs = 1000;
const mostAtOnce = 64;

interface Backend {
  /** Failed checks in a row. */
  failures: number;
  /** By `performance.now`. */
  dueAt: number;
}

/**
 * Finds out which services still run on nodes whose agent is offline, by connecting to the ports that load
 * balancers on this node use. So a service stays in their pools when only its agent died.
 */
export class OfflineBackends {
  readonly #options: OfflineBackendsOptions;
  #ports: BackendPorts = {};
  #members: readonly MemberView[] = [];
  readonly #backends = new Map<string, Backend>();
  readonly #stopped = new AbortController();
  #checking: Promise<void> | undefined;

  constructor(options: OfflineBackendsOptions) {
    this.#options = options;
  }

  get ports(): BackendPorts {
    return this.#ports;
  }

  /** The ports in use may have changed. */
  usePorts(ports: BackendPorts): void {
    this.#ports = ports;
    this.#check();
  }

  /** Checks the services on these members from now on. Members that are only suspected count, too. */
  watch(members: readonly MemberView[]): void {
    this.#members = members;
    this.#check();
  }

  /** Whether a load balancer here should keep the member. True until its ports were checked. */
  serves(member: MemberView): boolean {
    return addressesOf(member, this.#ports).some((address) => !isDown(this.#backends.get(address)));
  }

  async stop(): Promise<void> {
    this.#stopped.abort();
    await this.#checking;
  }

  #check(): void {
    if (this.#stopped.signal.aborted || this.#addresses().size === 0) return;
    this.#checking ??= this.#checkAll().finally(() => {
      this.#checking = undefined;
    });
  }

  async #checkAll(): Promise<void> {
    const { intervalMs = 1000 } = this.#options;
    for (;;) {
      const addresses = this.#addresses();
      for (const known of this.#backends.keys()) if (!addresses.has(known)) this.#backends.delete(known);
      if (addresses.size === 0 || this.#stopped.signal.aborted) return;
      const now = performance.now();
      const due = [...addresses].filter((address) => (this.#backends.get(address)?.dueAt ?? 0) <= now);
      for (let start = 0; start < due.length; start += mostAtOnce)
        await Promise.all(due.slice(start, start + mostAtOnce).map((address) => this.#ask(address)));
      await pause(intervalMs, undefined, { ref: false, signal: this.#stopped.signal }).catch(() => undefined);
    }
  }

  async #ask(address: string): Promise<void> {
    const { connect = tryConnection, changed, intervalMs = 1000 } = this.#options;
    const problem = await connect(address);
    const before = this.#backends.get(address);
    const failures = problem === undefined ? 0 : (before?.failures ?? 0) + 1;
    const waitMs = failures < failuresUntilDown ? intervalMs : 10 * intervalMs;
    const backend = { failures, dueAt: performance.now() + waitMs };
    this.#backends.set(address, backend);
    if (isDown(before) !== isDown(backend) && !this.#stopped.signal.aborted) changed();
  }

  #addresses(): Set<string> {
    return new Set(this.#members.flatMap((member) => addressesOf(member, this.#ports)));
  }
}

function isDown(backend: Backend | undefined): boolean {
  return (backend?.failures ?? 0) >= failuresUntilDown;
}

/** Addresses of the member's services that load balancers here use. It may have missed a change of their ports. */
function addressesOf({ address, tags }: MemberView, ports: BackendPorts): string[] {
  const { host } = parseAddress(address, 0);
  return Object.keys(servicesOfTags(tags))
    .filter((service) => Object.hasOwn(ports, service))
    .flatMap((service) => [ports[service] ?? [], announcedPort(tags, service) ?? []].flat())
    .map((port) => formatAddress({ host, port }));
}

function tryConnection(address: string): Promise<string | undefined> {
  return connectionProblem(parseAddress(address, 0), connectMs);
}
