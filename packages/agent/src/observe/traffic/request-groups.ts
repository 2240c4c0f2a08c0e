import { proxyPort } from '@shoal/common';
import { bucketOf } from '@shoal/common/latency-buckets';
import { backendsOfRequest } from './backends-of-request.js';
import { clientNetwork } from './client-network.js';
import { FrequentNames } from './frequent-names.js';
import type { Outcome } from './request-counts.js';
import { isBroken, type LoggedRequest } from './request-of-line.js';
import { routeOfPath } from './route-of-path.js';
import type { SlotCounts } from './slot-counts.js';

/** Most names of routes and of clients for a service, besides `other`. */
const mostNames = 50;
/** A load balancer has the instances of many services. The controller stores as many names. */
export const mostBackends = 200;

/** A caller's own log may name its local proxy, whose log has the instances. */
const localProxy = new RegExp(String.raw`^(?:127|247)\.[1-9][\d.]+:${proxyPort}$`);

export interface RequestCounter {
  /** Counts a request in all of its groups. */
  count(request: LoggedRequest, slot: SlotCounts): void;
}

/** The routes, backends, consumers and networks of clients that a service's requests are divided by. */
export class RequestGroups implements RequestCounter {
  readonly #routes: FrequentNames;
  readonly #backends: FrequentNames;
  readonly #clients: FrequentNames;
  readonly #consumers: FrequentNames;

  /** `shown`: how to show a name, without secrets. */
  constructor(shown: (name: string) => string) {
    this.#routes = new FrequentNames(mostNames, shown);
    this.#backends = new FrequentNames(mostBackends, shown);
    this.#clients = new FrequentNames(mostNames, shown);
    this.#consumers = new FrequentNames(mostBackends, shown);
  }

  count(request: LoggedRequest, slot: SlotCounts): void {
    const { path, client, consumer, isTurnedAway = false } = request;
    const outcome = storedOutcome(request);
    slot.add('all', '', outcome);
    const route = path === undefined ? undefined : routeOfPath(path);
    if (route !== undefined) slot.add('route', this.#routes.count(route), outcome);
    const network = client === undefined ? undefined : clientNetwork(client);
    if (network !== undefined) slot.add('client', this.#clients.count(network), outcome);
    if (consumer)
      slot.add('consumer', this.#consumers.count(consumer), {
        ...outcome,
        isRefused: outcome.isRefused || isTurnedAway,
      });
    countBackends(request, slot, this.#backends);
  }
}

/** Stored figures only know classes of statuses, and 5xx stands for all errors. */
export function storedOutcome(request: LoggedRequest): Outcome {
  const { status, seconds, isRefused } = request;
  const bucket = seconds === undefined ? undefined : bucketOf(seconds);
  return { status: isBroken(request) ? 502 : status, isRefused, bucket };
}

/** Counts a request at each backend that it was passed on to. */
export function countBackends(request: LoggedRequest, slot: SlotCounts, names: FrequentNames): void {
  const calls = backendsOfRequest(request);
  for (const call of calls) {
    if (localProxy.test(call.backend)) continue;
    const bucket = call.seconds === undefined ? undefined : bucketOf(call.seconds);
    const status = call === calls.at(-1) && isBroken(request) ? 502 : call.status;
    slot.add('backend', names.count(call.backend), { status, isRefused: false, bucket });
  }
}
