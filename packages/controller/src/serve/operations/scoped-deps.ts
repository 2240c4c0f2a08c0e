import { type ClusterEvent, type RolloutView, ShoalError } from '@shoal/common';
import { outsideScope } from '../../base/callers/outside-scope.js';
import type { ResolvedScope } from '../../base/callers/resolved-scope.js';
import { scopedLogs, scopedStats, scopedTimeline } from '../../changes/scopes/scoped-telemetry.js';
import { scopedNode, scopedNodes, scopedPlan, scopedRollout } from '../../changes/scopes/scoped-views.js';
import type { AnyOperation, OperationContext } from '../../records/feature/rows.js';
import type { CoreOperationDeps } from './deps.js';

/** What replaces the parts of features for a caller with a scope. */
export type ScopeFeatures<Deps> = (parts: Deps, scope: ResolvedScope) => object;

/** Makes a row work with parts that are limited to the caller's scope, so that it needs no checks of its own. */
export function withScopedDeps<Deps extends CoreOperationDeps>(
  row: AnyOperation<Deps>,
  scopeFeatures: ScopeFeatures<Deps>,
): AnyOperation<Deps> {
  if (row.scope === undefined || row.scope === 'open') return row;
  if (row.stream) {
    return {
      ...row,
      async *watch(input, context) {
        yield* row.watch(input, scopedContext(context, scopeFeatures));
      },
    };
  }
  return { ...row, run: async (input, context) => row.run(input, scopedContext(context, scopeFeatures)) };
}

/** `SpecChanges` isn't replaced: it checks the scope of the author in each commit. */
function scopedContext<Deps extends CoreOperationDeps>(
  context: OperationContext<Deps>,
  scopeFeatures: ScopeFeatures<Deps>,
): OperationContext<Deps> {
  const { parts } = context;
  if (context.actor.scope === undefined) return context;
  const actor = parts.scopes.followingRenames(context.actor);
  const reach = parts.scopes.reach(actor);
  return {
    ...context,
    actor,
    parts: {
      ...parts,
      ...scopeFeatures(parts, reach),
      ...nodeParts(parts, reach),
      ...specParts(parts, reach),
      ...rolloutParts(parts, reach),
      logs: scopedLogs(parts.logs, reach),
      stats: scopedStats(parts.stats, reach),
      topology: {
        view: () => parts.topology.view(reach),
        traffic: (input) => parts.topology.traffic(input, reach),
      },
      timeline: scopedTimeline(parts.timeline, reach),
      services: {
        list: () => parts.services.list(reach),
        get: (name) => parts.services.get(name, reach),
        report: (input) => parts.services.report(input, reach),
        logNotes: (filter) => parts.services.logNotes(filter, reach),
      },
    },
  };
}

function nodeParts(
  { nodes, nodeChanges }: CoreOperationDeps,
  scope: ResolvedScope,
): Pick<CoreOperationDeps, 'nodes' | 'nodeChanges'> {
  return {
    nodes: {
      views: () => scopedNodes(nodes.views(), scope),
      view(node) {
        scope.check({ node });
        return scopedNode(nodes.view(node), scope);
      },
      ask: (node) => ({
        members: () => nodes.ask(node).members(),
        repair(service) {
          scope.checkChange(node, service);
          return nodes.ask(node).repair(service);
        },
      }),
    },
    nodeChanges: {
      async drain(node, service, actor) {
        scope.checkChange(nodes.view(node).name, service);
        return scopedNode(await nodeChanges.drain(node, service, actor), scope);
      },
      async undrain(node, service) {
        scope.checkChange(nodes.view(node).name, service);
        return scopedNode(await nodeChanges.undrain(node, service), scope);
      },
      remove: (node) => Promise.reject(outsideScope(scope.caller, `the removal of node ${node}`)),
    },
  };
}

function specParts(
  { planner, nodes }: CoreOperationDeps,
  scope: ResolvedScope,
): Pick<CoreOperationDeps, 'planner'> {
  return {
    planner: {
      async plan(input, actor) {
        for (const node of input.nodes ?? []) scope.check({ site: nodes.view(node).site });
        const asked =
          input.nodes ??
          nodes
            .views()
            .map(({ name }) => name)
            .filter((node) => scope.hasSiteOf(node));
        return scopedPlan(await planner.plan({ ...input, nodes: asked }, actor), scope);
      },
      removalWarnings: (node) => planner.removalWarnings(node),
    },
  };
}

function rolloutParts(
  { rollouts, driver, canary, status, events, nodes, scopes }: CoreOperationDeps,
  scope: ResolvedScope,
): Pick<CoreOperationDeps, 'rollouts' | 'driver' | 'canary' | 'status' | 'events'> {
  const check = scopes.checkRollout.bind(scopes, scope.caller);
  // A stream sends a rollout again for each of its nodes, so the answer is kept while it accepts requests.
  const judged = new Map<number, boolean>();
  const show = async (rollout: RolloutView): Promise<RolloutView> => {
    const { revision, possible, nodes } = rollout;
    const mayAct = possible.length > 0 && (judged.get(revision) ?? (await isPermitted(check(rollout))));
    if (possible.length > 0 && nodes.length > 0) judged.set(revision, mayAct);
    else judged.delete(revision);
    return scopedRollout(rollout, scope, mayAct);
  };
  return {
    rollouts: {
      get current() {
        return rollouts.current;
      },
      list: async (limit) => Promise.all((await rollouts.list(limit)).map(show)),
      async get(revision) {
        const { events: steps, ...rollout } = await rollouts.get(revision);
        return {
          ...(await show(rollout)),
          events: steps.filter(({ node, service }) => scope.has(node, service)),
        };
      },
    },
    driver: {
      retryNode(node) {
        scope.checkChange(node, undefined);
        return driver.retryNode(node);
      },
      request: async (request, actor) =>
        scopedRollout(await driver.request(request, actor, check), scope, true),
    },
    canary: { of: async (rollout) => canary?.of(rollout, ({ node, service }) => scope.has(node, service)) },
    status: {
      async view() {
        const view = await status.view(scope);
        return {
          ...view,
          scope: scope.scope,
          rollout: view.rollout && (await show(view.rollout)),
          rollouts: await Promise.all((view.rollouts ?? []).map(show)),
        };
      },
    },
    events: {
      async *subscribe(signal) {
        const shown = new Set(scopedNodes(nodes.views(), scope).map(({ name }) => name));
        for await (const event of events.subscribe(signal)) {
          if (event.type === 'rollout') yield { ...event, rollout: await show(event.rollout) };
          else yield* scopedEvent(event, scope, shown);
        }
      },
    },
  };
}

async function isPermitted(check: Promise<void>): Promise<boolean> {
  try {
    await check;
    return true;
  } catch (thrown) {
    if (ShoalError.from(thrown).code === 'permission_denied') return false;
    throw thrown;
  }
}

/** `shown`: the nodes that the subscriber knows. One that leaves the scope is reported as removed. */
function scopedEvent(
  event: Exclude<ClusterEvent, { type: 'rollout' }>,
  scope: ResolvedScope,
  shown: Set<string>,
): ClusterEvent[] {
  switch (event.type) {
    case 'node': {
      const { name } = event.node;
      if (!scope.touches(name)) return scopedEvent({ type: 'node-removed', name }, scope, shown);
      shown.add(name);
      return [{ ...event, node: scopedNode(event.node, scope) }];
    }
    case 'node-removed':
      return shown.delete(event.name) ? [event] : [];
    case 'step':
      return scope.has(event.event.node, event.event.service) ? [event] : [];
    case 'revision':
    case 'member':
    case 'gossip-keys':
    case 'license':
      return [event];
  }
}
