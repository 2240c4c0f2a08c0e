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
  return {
    on,
    quietMs: parseDuration(quiet),
    settleMs: Math.max(parseDuration(settle), outerMs ?? 0),
    timeoutMs: parseDuration(timeout) + (outerMs ?? 0),
    ...(outerMs === undefined ? {} : { outerMs }),
    ...(handOver === undefined ? {} : { handOver: await renderer.words(handOver, 'drain.handOver') }),
    ...(guards === undefined ? {} : { guards: await renderer.text(guards, 'drain.guards') }),
    ...(Number(port) > 0 && { surge: { unit, port: Number(port), replaces: Number(replaces) } }),
  };
}
