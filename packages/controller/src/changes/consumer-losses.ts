import { isDeepStrictEqual } from 'node:util';
import {
  balancersOf,
  brokenConsumers,
  consumerRulesOf,
  kindOf,
  type Loss,
  listed,
  type Params,
  type SpecContent,
} from '@shoal/common';
import { askCalls } from '../fleet/nodes/consumer-use.js';
import type { Nodes } from '../fleet/nodes/nodes.js';

/** A plan lists no more for one load balancer. */
const mostLosses = 20;

/** What consumers have called lately, and couldn't after this change. `now`: ms since the epoch. */
export async function consumerLosses(
  nodes: Pick<Nodes, 'places' | 'connection'>,
  running: SpecContent,
  next: SpecContent,
  now: number,
): Promise<Loss[]> {
  const hasConsumers = ({ params }: { readonly params?: object }) =>
    params !== undefined && consumerRulesOf(params as Params).length > 0;
  if (!Object.values(running.spec.services).some(hasConsumers)) return [];
  const after = balancersOf(next, nodes.places());
  const losses: Loss[] = [];
  for (const { service, params, nodes: names } of balancersOf(running, nodes.places()).filter(hasConsumers)) {
    const own = after.filter((one) => one.service === service);
    const staying = own.find((one) => one.nodes.some((name) => names.includes(name))) ?? own[0];
    const behind = Object.values(params.backends ?? {}).flatMap((backend) => backend.service ?? []);
    const isChanged = (name: string) =>
      !isDeepStrictEqual(running.spec.services[name], next.spec.services[name]);
    const gateways = behind.filter(
      (name) => kindOf(running.blueprints.get(running.spec.services[name]?.blueprint ?? '')) === 'gateway',
    );
    if (staying === undefined || (isDeepStrictEqual(params, staying.params) && !gateways.some(isChanged)))
      continue;
    const { rows: calls, unreached } = await askCalls(nodes, names, service);
    const texts =
      unreached.length === names.length
        ? [`It may break consumers of ${service}: ${listed(unreached, 3)} can't be asked what they call.`]
        : brokenConsumers(
            { params, content: running },
            { params: staying.params, content: next },
            calls,
            now,
          );
    const shown =
      texts.length > mostLosses
        ? [...texts.slice(0, mostLosses), `It breaks ${texts.length - mostLosses} more calls.`]
        : texts;
    losses.push(...shown.map((text) => ({ kind: 'lockout' as const, service, text })));
  }
  return losses;
}
