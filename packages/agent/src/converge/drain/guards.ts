import type { RenderedDrain } from '../model/rendered.js';
import type { ServiceInForce } from '../model/state.js';

/** The drain of services that have none: only restarts interrupt them. */
export const inPlace: RenderedDrain = { on: 'restart', quietMs: 0, settleMs: 0, timeoutMs: 0 };

/** The services that bring clients to this one from outside the cluster (`drain.guards`). */
export function guardsOf(service: string, services: readonly ServiceInForce[]): readonly ServiceInForce[] {
  return services.filter(({ name, drain }) => name !== service && drain?.guards === service);
}

/** How long clients outside the cluster need to follow a drain, in milliseconds; undefined if they don't. */
export function outerDrainMs(
  service: ServiceInForce,
  services: readonly ServiceInForce[],
): number | undefined {
  return service.drain?.outerMs ?? guardsOf(service.name, services)[0]?.drain?.settleMs;
}
