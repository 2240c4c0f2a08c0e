import type { Scope } from '@shoal/common';
import t from 'tap';
import type { AllOperationDeps } from '../../features.js';
import type { AnyOperation, OperationContext } from '../../records/feature/rows.js';
import { fakeScopes } from './fake-scopes.test.support.js';
import { node } from './fake-views.test.support.js';
import { withScopedDeps } from './scoped-deps.js';

/** Drains or undrains a node for a caller with this scope. Without `service`: the whole node. */
async function change(action: 'drain' | 'undrain', scope: Scope, service?: string): Promise<unknown> {
  const row = withScopedDeps(
    {
      scope: 'checked',
      stream: false,
      run: (_input: unknown, { parts, actor }: OperationContext<AllOperationDeps>) =>
        parts.nodeChanges[action](node.name, service, actor),
    } as unknown as AnyOperation<AllOperationDeps>,
    () => ({}),
  );
  const parts = {
    scopes: fakeScopes,
    nodes: { view: () => node },
    nodeChanges: { drain: async () => node, undrain: async () => node },
  };
  const context = { parts, actor: { name: 'wim', scope } } as unknown as OperationContext<AllOperationDeps>;
  return row.stream ? undefined : row.run({} as never, context);
}

for (const action of ['drain', 'undrain'] as const) {
  t.test(`a scope with services can ${action} these services, but not a whole node`, async (t) => {
    const web = { services: ['web'] };
    t.has(await change(action, web, 'web'), { name: node.name });
    await t.rejects(change(action, web, 'db'), { reason: 'outside-scope', message: /service db$/ });
    await t.rejects(change(action, web), { reason: 'outside-scope', message: /the whole node/ });
    t.has(await change(action, { sites: [node.site] }), { name: node.name }, 'a scope of its site can');
  });
}
