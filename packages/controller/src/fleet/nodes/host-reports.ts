import {
  type DiskSpace,
  type FirewallState,
  type LogShippingWarning,
  logShippingWarnings,
  type NodeReport__Output,
  readFirewallState,
} from '@shoal/common';

type HostState = NonNullable<NodeReport__Output['host']>;

/** Clock, disk and UDP of the host of a node or of the controller. */
export interface HostCondition {
  readonly name: string;
  /** How far its clock is ahead of the controller's, ms; undefined until it was measured twice. */
  readonly aheadMs: number | undefined;
  readonly dataDir: string;
  readonly disk: DiskSpace | undefined;
  /** A directory that it can't write to, because the file system is read-only. */
  readonly readOnly?: string;
  /** Network mounts that its services need, and that don't answer. Absent: none. */
  readonly hungMounts?: readonly string[];
  /** Gossip members that answer it over TCP, but not over UDP. */
  readonly tcpOnly: readonly string[];
  /** Why /etc/hosts isn't up to date. Absent: it is. */
  readonly hostsProblem?: string;
  /** What its agent found wrong with its own files. Absent: nothing. */
  readonly damagedFiles?: readonly string[];
  readonly logWarnings?: readonly LogShippingWarning[];
  /** It hasn't received the list of nodes, although it has been connected for a while. */
  readonly noNodeList?: true;
}

interface Received {
  readonly state: HostState;
  /** By the monotonic clock. */
  readonly at: number;
}

/** Reports that arrive closer together may have been held up together, ms. */
const apartMs = 5000;

/** What the connected nodes reported about their hosts. */
export class HostReports {
  readonly #monotonic: () => number;
  readonly #reports = new Map<
    string,
    { readonly latest: Received; readonly earlier: Received | undefined }
  >();

  readonly #firewalls = new Map<string, FirewallState>();

  /** `monotonic`: a clock in ms that is never set. */
  constructor(monotonic: () => number) {
    this.#monotonic = monotonic;
  }

  reported(node: string, state: HostState): void {
    const at = this.#monotonic();
    const known = this.#reports.get(node);
    const earlier = known !== undefined && at - known.latest.at >= apartMs ? known.latest : known?.earlier;
    this.#reports.set(node, { latest: { state, at }, earlier });
    if (state.firewallJson === known?.latest.state.firewallJson) return;
    const firewall = readFirewallState(state.firewallJson ?? '');
    if (firewall) this.#firewalls.set(node, firewall);
    else this.#firewalls.delete(node);
  }

  /** Undefined if the node isn't connected, or has no firewall of Shoal's. */
  firewall(node: string): FirewallState | undefined {
    return this.#firewalls.get(node);
  }

  firewalls(): [node: string, state: FirewallState][] {
    return [...this.#firewalls];
  }

  get hasFirewalls(): boolean {
    return this.#firewalls.size > 0;
  }

  /** Undefined if the node isn't connected. */
  naming(node: string): NonNullable<HostState['naming']> | undefined {
    return this.#reports.get(node)?.latest.state.naming ?? undefined;
  }

  /** Digest of its list of nodes; empty: none. Undefined if the node isn't connected. */
  nodeList(node: string): string | undefined {
    return this.#reports.get(node)?.latest.state.nodeList;
  }

  forget(node: string): void {
    this.#reports.delete(node);
    this.#firewalls.delete(node);
  }

  /** Sorted by name. `now`: the controller's wall clock, ms since the epoch. */
  conditions(now: number): HostCondition[] {
    const elapsed = this.#monotonic();
    const ahead = ({ state, at }: Received): number => state.clockMs + (elapsed - at) - now;
    return [...this.#reports]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([name, { latest, earlier }]) => {
        const { dataDir, totalBytes, freeBytes, tcpOnly, naming, nodeList, damagedFiles } = latest.state;
        // A delayed report looks like a clock that is behind, so the better of two counts.
        const aheadMs = earlier && nearerToZero(ahead(latest), ahead(earlier));
        return {
          name,
          aheadMs,
          dataDir,
          disk: totalBytes === 0 ? undefined : { totalBytes, freeBytes },
          tcpOnly,
          ...(latest.state.readOnly && { readOnly: latest.state.readOnly }),
          ...(latest.state.hungMounts.length > 0 && { hungMounts: latest.state.hungMounts }),
          ...(naming?.hostsProblem ? { hostsProblem: naming.hostsProblem } : {}),
          ...(damagedFiles.length > 0 && { damagedFiles }),
          ...(latest.state.logs && {
            logWarnings: logShippingWarnings(latest.state.logs, latest.state.clockMs),
          }),
          ...(nodeList === '' && earlier && { noNodeList: true as const }),
        };
      });
  }
}

function nearerToZero(a: number, b: number): number {
  return Math.abs(a) < Math.abs(b) ? a : b;
}
