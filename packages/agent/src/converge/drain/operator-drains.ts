import { OpenRequests, type OpenRequestsDeps, type OpenState } from './open-requests.js';
import { SilentBalancers } from './silent-balancers.js';

/** After this long without a question, the next one starts a new wait. Milliseconds. */
const forgetMs = 15_000;

/** The open requests of services that an operator or a maintenance run has drained, and keeps asking about. */
export class OperatorDrains {
  readonly #deps: OpenRequestsDeps;
  readonly #waits = new Map<string, { readonly askedAt: number; look(): Promise<OpenState> }>();
  readonly #silent: SilentBalancers;

  constructor(deps: OpenRequestsDeps) {
    this.#deps = deps;
    this.#silent = new SilentBalancers({ clock: deps.host.clock, facts: deps.facts });
  }

  /** Describes the load balancers that may still use the service. Without the controller, none is known. */
  async awaitedBalancers(service: string): Promise<string[]> {
    const { pending = [], silent = [] } = (await new OpenRequests({ service }, this.#deps).ask()) ?? {};
    return [...pending, ...this.#silent.awaited(silent)];
  }

  /** Call it once the service gets no new requests, and until nothing is awaited. */
  async look(service: string): Promise<OpenState> {
    const { clock } = this.#deps.host;
    const known = this.#waits.get(service);
    const { look } = known && clock.elapsed() - known.askedAt < forgetMs ? known : await this.#watch(service);
    this.#waits.set(service, { look, askedAt: clock.elapsed() });
    return look();
  }

  /** Call it when the drained services change. */
  reset(): void {
    this.#waits.clear();
  }

  async #watch(service: string): Promise<ReturnType<OpenRequests['watch']>> {
    const requests = new OpenRequests({ service }, this.#deps);
    await requests.ask();
    const { services } = this.#deps.host.state.current;
    return requests.watch(services.find(({ name }) => name === service)?.drain ?? {});
  }
}
