import { parseAddress, type SilentBalancer__Output } from '@shoal/common';
import type { Clock } from '../../host/clock.js';
import { connectionProblem } from '../../host/connection-problem.js';
import { followsPhases } from '../../membership/release-tags.js';
import type { TemplateFacts } from '../model/facts.js';

/** All in milliseconds. Linux repeats a lost SYN after one second. */
const connectMs = 3000;
/** A frozen agent's queue of connections must not fill up, or its host would seem to be down. */
const checkEveryMs = 5000;
/** By then the gossip has given up a frozen agent, and one that has just started has updated its pools. */
const trustAfterMs = 15_000;
/** A drain asks all the time. So an older result is from an earlier one, and the host may have come back since. */
const forgetAfterMs = 30_000;

/** An agent's gossip port. `closed`: its host runs, but the agent doesn't. */
export type AgentPort = 'open' | 'closed' | 'unreachable';

export async function checkAgentPort(address: string): Promise<AgentPort> {
  const problem = await connectionProblem(parseAddress(address, 0), connectMs);
  return problem === undefined ? 'open' : problem === 'ECONNREFUSED' ? 'closed' : 'unreachable';
}

/** Without the controller: the nodes with any load balancer whose agents the gossip has lost. */
export function lostBalancers({ lost }: Pick<TemplateFacts, 'lost'>): SilentBalancer__Output[] {
  return (lost?.() ?? [])
    .filter(followsPhases)
    .map(({ name, address }) => ({ name: `a load balancer on ${name}`, node: name, address }));
}

export interface SilentBalancersDeps {
  readonly clock: Pick<Clock, 'elapsed'>;
  readonly facts: () => Pick<TemplateFacts, 'members'>;
  /** Default: `checkAgentPort`. */
  readonly check?: (address: string) => Promise<AgentPort>;
}

interface Watched {
  /** Undefined until the first check ends. */
  port?: AgentPort;
  checkedAt: number;
  aliveSince?: number | undefined;
}

/**
 * Finds out which of the load balancers that can't be asked may still send requests. One whose host is
 * unreachable from here can't. One whose agent is alive in the gossip follows the drain without the controller.
 */
export class SilentBalancers {
  readonly #deps: SilentBalancersDeps;
  readonly #watched = new Map<string, Watched>();

  constructor(deps: SilentBalancersDeps) {
    this.#deps = deps;
  }

  /** Call it regularly. Describes those that the drain has to wait for. */
  awaited(balancers: readonly SilentBalancer__Output[]): string[] {
    const { clock, facts } = this.#deps;
    const now = clock.elapsed();
    return balancers.flatMap(({ name, node, address }) => {
      const watched = this.#watch(address, now);
      const isMember = facts().members.some((one) => one.name === node && !one.isOffline);
      watched.aliveSince = isMember && watched.port !== 'closed' ? (watched.aliveSince ?? now) : undefined;
      if (watched.port === 'unreachable' || now - (watched.aliveSince ?? now) >= trustAfterMs) return [];
      return `${name} may still use it, and its agent doesn't answer`;
    });
  }

  #watch(address: string, now: number): Watched {
    const { check = checkAgentPort } = this.#deps;
    const known = this.#watched.get(address);
    const watched: Watched =
      known && now - known.checkedAt < forgetAfterMs ? known : { checkedAt: Number.NEGATIVE_INFINITY };
    this.#watched.set(address, watched);
    if (now - watched.checkedAt < checkEveryMs) return watched;
    watched.checkedAt = now;
    void check(address).then((port) => {
      watched.port = port;
    });
    return watched;
  }
}
