import { type DrainDefinition, parseDuration } from '@shoal/common';
import type { RenderedDrain } from '../model/rendered.js';
import type { Renderer } from '../template/renderer.js';

/**
 * How a service is drained; undefined if it isn't. `outerMs`: how long load balancers outside the cluster need
 * to notice a change of its health; undefined if none checks it. A service that they check is always drained.
 */
export async function renderDrain(
  definition: DrainDefinition | undefined,
  outerMs: number | undefined,
  renderer: Renderer,
): Promise<RenderedDrain | undefined> {
  if (definition === undefined && outerMs === undefined) return undefined;
  const { on = 'restart', quiet = '1s', settle = '3s', timeout = '30s', handOver, guards } = definition ?? {};
  const surge = definition?.surge && (await renderer.record(definition.surge, 'drain.surge'));
  const { unit = '', port, replaces } = surge ?? {};
  const { grace, minimum = definition?.settle ?? '0s' } = definition ?? {};
  const timeoutMs = parseDuration(timeout) + (outerMs ?? 0);
  return {
    on,
    quietMs: parseDuration(quiet),
    settleMs: Math.max(parseDuration(settle), outerMs ?? 0),
    timeoutMs,
    ...(definition?.timeout !== undefined && { limitMs: timeoutMs }),
    ...(grace !== undefined && { graceMs: parseDuration(grace) }),
    ...(outerMs === undefined ? { minimumMs: parseDuration(minimum) } : { outerMs }),
    ...(handOver === undefined ? {} : { handOver: await renderer.words(handOver, 'drain.handOver') }),
    ...(guards === undefined ? {} : { guards: await renderer.text(guards, 'drain.guards') }),
    ...(Number(port) > 0 && { surge: { unit, port: Number(port), replaces: Number(replaces) } }),
  };
}

/** What counts for a service's digest. One that an agent of version 0.3 applied must keep its digest. */
export function digestedDrain({ minimumMs, limitMs, ...rest }: RenderedDrain): RenderedDrain {
  return rest;
}
