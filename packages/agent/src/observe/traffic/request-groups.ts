import { bucketOf } from '@shoal/common/latency-buckets';
import { backendsOfRequest } from './backends-of-request.js';
import { clientNetwork } from './client-network.js';
import { FrequentNames } from './frequent-names.js';
import { isBroken, type LoggedRequest } from './request-of-line.js';
import { routeOfPath } from './route-of-path.js';
import type { SlotCounts } from './slot-counts.js';

/** Most names of routes and of clients for a service, besides `other`. */
const mostNames = 50;
/** A load balancer has the instances of many services. The controller stores as many names. */
const mostBackends = 200;

/** The routes, backends and networks of clients that a service's requests are divided by. */
export class RequestGroups {
  readonly #routes: FrequentNames;
  readonly #backends: FrequentNames;
  readonly #clients: FrequentNames;

  /** `shown`: how to show a name, without secrets. */
  constructor(shown: (name: string) => string) {
    this.#routes = new FrequentNames(mostNames, shown);
    this.#backends = new FrequentNames(mostBackends, shown);
    this.#clients = new FrequentNames(mostNames, shown);
  }

  /** Counts a request in all of its groups. */
  count(request: LoggedRequest, slot: SlotCounts): void {
    const { seconds, isRefused, path, client } = request;
    // Stored figures only know classes of statuses, and 5xx stands for all errors.
    const failure = isBroken(request) ? 502 : undefined;
    const bucket = seconds === undefined ? undefined : bucketOf(seconds);
    const outcome = { status: failure ?? request.status, isRefused, bucket };
    slot.add('all', '', outcome);
    const route = path === undefined ? undefined : routeOfPath(path);
    if (route !== undefined) slot.add('route', this.#routes.count(route), outcome);
    const network = client === undefined ? undefined : clientNetwork(client);
    if (network !== undefined) slot.add('client', this.#clients.count(network), outcome);
    const calls = backendsOfRequest(request);
    for (const call of calls) {
      const own = call.seconds === undefined ? undefined : bucketOf(call.seconds);
      const status = call === calls.at(-1) ? (failure ?? call.status) : call.status;
      const part = { status, isRefused: false, bucket: own };
      slot.add('backend', this.#backends.count(call.backend), part);
    }
  }
}
