import t from 'tap';
import type { Actor } from '../../base/callers/actor.js';
import { checkPermission } from './check-permission.js';

const ann: Actor = { name: 'ann', role: 'operator', door: 'grpc' };

t.test('an operation that declares nothing is refused to callers with a scope', async (t) => {
  const row = { name: 'new.list', role: 'viewer' } as const;
  t.doesNotThrow(() => checkPermission(row, ann));
  t.throws(() => checkPermission(row, { ...ann, scope: { sites: ['berlin'] } }), {
    message: 'Outside the scope of ann (location berlin): this concerns the whole cluster',
  });
});

t.test("admin-credentials.json can't use the account of a user with the same name", async (t) => {
  const actor: Actor = { ...ann, name: 'admin', credential: { kind: 'certificate', id: '1' } };
  t.throws(() => checkPermission({ name: 'account.get', role: 'viewer' }, actor), {
    code: 'permission_denied',
  });
});
