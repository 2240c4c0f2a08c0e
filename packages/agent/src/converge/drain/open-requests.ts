import {
  type DrainAnswer__Output,
  type DrainQuestion,
  formatDuration,
  messageOf,
  parseAddress,
  privateSources,
} from '@shoal/common';
import type { HostAccess } from '../context/host-access.js';
import type { TemplateFacts } from '../model/facts.js';
import type { RenderedDrain } from '../model/rendered.js';
import { ConnectionTracker, type IdleConnections } from './connection-tracker.js';
import { type Connection, connectionLister, type ListConnections } from './connections.js';
import type { CheckDrain } from './progress.js';

/** All in milliseconds. The first two are the defaults of the built-in load balancers. */
const usualReadTimeoutMs = 30_000;
const usualHoldTimeoutMs = 60_000;
const longestReadTimeoutMs = 600_000;
/** Added to the read timeout, for a request's upload and download. */
const transferTimeMs = 30_000;
const usualGraceMs = 10_000;
const heldGraceMs = 2000;

export interface OpenRequestsDeps {
  readonly host: Pick<HostAccess, 'run' | 'clock' | 'state'>;
  readonly checkDrain: CheckDrain | undefined;
  readonly facts: () => TemplateFacts;
}

/** One look at what is open. Both texts are empty if nothing is. */
export interface OpenState {
  /** Such as `2 open requests (up to 1m)`. Empty: the wait is over. */
  readonly awaited: string;
  /** What a restart would cut, such as `2 open requests and 1 stream`. */
  readonly open: string;
  readonly requests: number;
  /** See `OpenRequests.problem`. */
  readonly problem?: string;
}

type Limits = Pick<RenderedDrain, 'graceMs' | 'limitMs'>;

/** Follows the requests that an instance is still working on, for one drain. */
export class OpenRequests {
  readonly #question: DrainQuestion;
  readonly #deps: OpenRequestsDeps;
  #answer: DrainAnswer__Output | undefined;
  #lister: Promise<ListConnections> | undefined;
  /** Why the connections can't be seen. Empty: they can, or the service has no HTTP port. */
  problem = '';

  constructor(question: DrainQuestion, deps: OpenRequestsDeps) {
    this.#question = question;
    this.#deps = deps;
  }

  /** Asks the load balancers. Undefined without the controller. */
  async ask(): Promise<DrainAnswer__Output | undefined> {
    const answer = await this.#deps.checkDrain?.(this.#question).catch(() => undefined);
    // Old counts could hide a request.
    this.#answer = answer ?? (this.#answer && { ...this.#answer, balancers: [] });
    return answer;
  }

  /** Whether the connections can be seen, and all belong to the load balancers of the last answer. */
  async hasOnlyBalancers(): Promise<boolean> {
    const idle = this.#idle();
    return (await this.#list())?.every(({ peer }) => idle.has(peer)) ?? false;
  }

  /** The limits while load balancers hold new requests. They leave half of the time for the restart. */
  heldLimits({ graceMs = usualGraceMs, limitMs = Number.POSITIVE_INFINITY }: Limits): Limits {
    const holdMs = this.#answer?.holdTimeoutMs ?? usualHoldTimeoutMs;
    return { graceMs: Math.min(graceMs, heldGraceMs), limitMs: Math.min(limitMs, holdMs / 2) };
  }

  /** Starts the wait. `spentMs`: how much of a blueprint's own limit has passed. */
  watch(limits: Limits, spentMs = 0): { readonly limitMs: number; look(): Promise<OpenState> } {
    const { clock } = this.#deps.host;
    const readTimeoutMs = Math.min(this.#answer?.readTimeoutMs || usualReadTimeoutMs, longestReadTimeoutMs);
    const { graceMs = usualGraceMs, limitMs = Math.max(readTimeoutMs + transferTimeMs, graceMs) } = limits;
    const end = clock.elapsed() + limitMs - (limits.limitMs === undefined ? 0 : spentMs);
    const tracker = new ConnectionTracker({ readTimeoutMs, graceMs });
    const look = async (): Promise<OpenState> => {
      // A busy host can fail to list them once.
      const connections = (await this.#list()) ?? (await this.#list()) ?? [];
      // In this order, a connection that is closed in between isn't counted as idle in place of another.
      if (connections.length > 0 && this.#idle().size > 0) await this.ask();
      const { requests, streams, streamsInGrace } = tracker.update(
        connections,
        this.#idle(),
        clock.elapsed(),
      );
      const awaited = describe(requests, streamsInGrace, [limitMs, Math.min(graceMs, limitMs)]);
      return {
        awaited: clock.elapsed() < end ? awaited : '',
        open: describe(requests, streams),
        requests,
        problem: this.problem,
      };
    };
    return { limitMs, look };
  }

  #idle(): IdleConnections {
    return new Map(this.#answer?.balancers.map(({ host, idleConnections }) => [host, idleConnections]));
  }

  /** Another service can use the same port at another address. So can another agent on this machine, as in the demo. */
  #foreignHosts(ports: ReadonlySet<number>): ReadonlySet<string> {
    const { members, node } = this.#deps.facts();
    const nodes = members.map(({ address }) => parseAddress(address, 0).host);
    const foreign = new Set(nodes.filter((host) => host !== node.address));
    const { services } = this.#deps.host.state.current;
    for (const { host, port } of services.flatMap(({ origins = [] }) => origins))
      if (ports.has(port)) foreign.add(host);
    const { origins = [] } = services.find(({ name }) => name === this.#question.service) ?? {};
    for (const { host } of origins) foreign.delete(host);
    return foreign;
  }

  async #list(): Promise<Connection[] | undefined> {
    const { run, state } = this.#deps.host;
    const { service, port } = this.#question;
    const { origins = [], process } = state.current.services.find(({ name }) => name === service) ?? {};
    const ports = new Set(
      port ? [port] : [...origins.map((one) => one.port), ...(this.#answer?.ports ?? [])],
    );
    if (ports.size === 0) return undefined;
    this.problem = '';
    this.#lister ??= connectionLister(run, [...ports], process?.container).then((list) => {
      const foreign = this.#foreignHosts(ports);
      const { enrolled, node } = this.#deps.facts();
      const announced = new Map([...privateSources(enrolled, node.name)].map(([host, near]) => [near, host]));
      return async () =>
        (await list())
          .filter(({ host }) => !foreign.has(host))
          .map((one) => ({ ...one, peer: announced.get(one.peer) ?? one.peer }));
    });
    try {
      return await (await this.#lister)();
    } catch (thrown) {
      this.#lister = undefined;
      this.problem = messageOf(thrown);
      return undefined;
    }
  }
}

function describe(requests: number, streams: number, limitsMs: readonly number[] = []): string {
  const part = (count: number, noun: string, ms: number | undefined): string[] =>
    count === 0
      ? []
      : [`${count} ${noun}${count === 1 ? '' : 's'}${ms ? ` (up to ${formatDuration(ms)})` : ''}`];
  return [...part(requests, 'open request', limitsMs[0]), ...part(streams, 'stream', limitsMs[1])].join(
    ' and ',
  );
}
