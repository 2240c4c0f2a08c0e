import { isDuration, parseDuration } from '../../base/config/duration.js';
import { compileRoutes } from './routes.js';
import type { BalancerParams } from './sites.js';

/** How long a load balancer waits for a service, in milliseconds. */
export interface BalancerTimeouts {
  /** The longest `readTimeout` of the routes that lead to it. 0: unknown. */
  readonly readMs: number;
  /** Undefined: it holds no requests. */
  readonly holdMs: number | undefined;
}

/** Undefined if no route leads to the service. */
export function balancerTimeouts(service: string, params: BalancerParams): BalancerTimeouts | undefined {
  const { sites = [], paths = [], backends = {}, readTimeout, holdTimeout } = params;
  const timeouts = sites
    .flatMap(compileRoutes)
    .flatMap(({ shares, inForce }) =>
      shares
        .filter(([name]) => backends[name]?.service === service)
        .map(([name]) => inForce.readTimeout ?? backends[name]?.readTimeout ?? readTimeout),
    );
  if ([params, ...paths].some((one) => one.service === service)) timeouts.push(readTimeout);
  if (timeouts.length === 0) return undefined;
  return {
    readMs: Math.max(...timeouts.map((one) => millisecondsOf(one) ?? 0)),
    holdMs: millisecondsOf(holdTimeout),
  };
}

/** Undefined if the value is no duration. */
export function millisecondsOf(value: unknown): number | undefined {
  return typeof value === 'string' && isDuration(value) ? parseDuration(value) : undefined;
}
