import { type Condition, keyOf } from '../../../records/feature/condition.js';
import type { MeasuredCondition } from '../alert-codes.js';
import type { Facts } from '../facts.js';
import type { AlertSettings } from '../settings.js';
import { clientErrors } from './client-errors.js';
import { failingRequests } from './failing-requests.js';
import { failingRoutes } from './failing-routes.js';
import { hostsFull } from './hosts-full.js';
import { backendsDown, nodesDown } from './servers-down.js';
import { serviceWarnings } from './service-warnings.js';
import { slowRequests } from './slow-requests.js';

/** Everything that is wrong. `active`: conditions of active alerts, which need more to end than to begin. */
export function allConditions(
  facts: Facts,
  settings: AlertSettings,
  active: readonly Condition[],
): readonly MeasuredCondition[] {
  const known = new Map(active.map((condition) => [keyOf(condition), condition]));
  const aboutService = (code: MeasuredCondition['code'], name: string) =>
    known.get(keyOf({ code, subject: { kind: 'service', name } }));
  const failing = failingRequests(facts, settings, (name) => aboutService('errors-high', name) !== undefined);
  const routes = failingRoutes(facts, settings, (name) => aboutService('errors-high', name)?.route);
  return [
    ...failing.map((one) => {
      const route = routes.find(({ subject }) => subject.name === one.subject.name)?.route;
      return route === undefined ? one : { ...one, route };
    }),
    ...routes.filter((one) => !failing.some(({ subject }) => subject.name === one.subject.name)),
    ...clientErrors(facts, settings, (name) => aboutService('client-errors-high', name)?.usual),
    ...nodesDown(facts.nodes),
    ...serviceWarnings(facts.nodes),
    ...backendsDown(facts),
    ...slowRequests(facts, settings, (name) => aboutService('latency-high', name)?.usual),
    ...hostsFull(facts, settings, (code, name) =>
      known.has(keyOf({ code, subject: { kind: 'node', name } })),
    ),
  ];
}
