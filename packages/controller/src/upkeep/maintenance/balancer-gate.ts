import { failureText, type GatePolicy, gateRules, judge, type TrafficWindow } from '@shoal/common';
import type { Period, Reading } from '../../observe/watch/ask-nodes.js';
import { type Run, type RunNode, taskId } from './run.js';

/** The period before a drain with which traffic is compared, ms. */
const beforeMs = 60_000;

/** What a service's load balancers saw of one node; undefined if it has none. */
export type AskBalancers = (service: string, period: Period) => Promise<Reading | undefined>;

type Windows = ReadonlyMap<string, TrafficWindow | undefined>;

interface Watched {
  readonly services: readonly string[];
  readonly before: Promise<Windows>;
  undrainedAt?: number;
  /** See `BalancerGate.problem`. */
  problem?: string | null;
}

/**
 * Judges updated hosts by the logs of their load balancers, as a rollout does: many services have no access log of their
 * own. After a restart of the controller, only its agent judges the host that was in progress.
 */
export class BalancerGate {
  readonly #ask: AskBalancers;
  readonly #now: () => number;
  #watched = new Map<string, Watched>();

  constructor(ask: AskBalancers, now: () => number) {
    this.#ask = ask;
    this.#now = now;
  }

  /** Call this with all runs that haven't ended, whenever one of them changes. */
  follow(runs: readonly Run[], servicesOf: (node: string) => readonly string[]): void {
    const known = this.#watched;
    this.#watched = new Map();
    const hosts = runs.flatMap((run) => (run.drains ? run.nodes.map((node) => ({ run, node })) : []));
    for (const { run, node } of hosts) {
      const key = keyOf(run, node);
      let watched = known.get(key);
      if (node.status === 'working' && watched === undefined) {
        // Load balancers forget their requests after five minutes.
        const services = servicesOf(node.node);
        watched = { services, before: this.#windows(node.node, services, this.#now() - beforeMs) };
      }
      if (watched === undefined || node.endedAt !== null) continue;
      if (node.status === 'checking') watched.undrainedAt ??= this.#now();
      this.#watched.set(key, watched);
    }
  }

  /** What has become worse on a node since its drain ended. Empty: nothing. Null: `check` has no answer yet. */
  problem(run: Run, node: RunNode): string | null {
    const watched = this.#watched.get(keyOf(run, node));
    return watched?.undrainedAt === undefined ? '' : (watched.problem ?? null);
  }

  /** Asks the load balancers about a node whose agent has finished its own checks, once. */
  check(run: Run, node: RunNode, gate: GatePolicy): void {
    const watched = this.#watched.get(keyOf(run, node));
    if (watched?.undrainedAt === undefined || watched.problem !== undefined) return;
    watched.problem = gate.observeMs === 0 ? '' : null;
    if (gate.observeMs === 0) return;
    void Promise.all([watched.before, this.#windows(node.node, watched.services, watched.undrainedAt)]).then(
      ([before, after]) => {
        const problems = [...after].flatMap(([service, window]) => {
          const judgment = window && judge(before.get(service), window, gateRules(gate, true));
          return judgment?.verdict === 'fail'
            ? `${service}: its load balancers saw: ${failureText(judgment.failure, 'maintenance')}`
            : [];
        });
        watched.problem = problems.join('; ');
      },
    );
  }

  async #windows(node: string, services: readonly string[], since: number): Promise<Windows> {
    const period = { node, since, until: this.#now() };
    const read = async (service: string) =>
      [service, (await this.#ask(service, period).catch(() => undefined))?.windows.get(node)] as const;
    return new Map(await Promise.all(services.map(read)));
  }
}

function keyOf(run: Run, node: RunNode): string {
  return `${taskId(run, node)} ${node.node}`;
}
