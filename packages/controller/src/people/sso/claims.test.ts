import type { Scope } from '@shoal/common';
import { t } from 'tap';
import { claimAt, rightsFromClaim } from './claims.js';

t.test('claims can be nested, and have dots in their names', async (t) => {
  t.same(claimAt({ realm_access: { roles: ['a'] } }, 'realm_access.roles'), ['a']);
  t.equal(claimAt({ 'https://a.example/roles': 'a' }, 'https://a.example/roles'), 'a');
  t.equal(claimAt({ access: { a: {}, 'a.example': { roles: 'a' } } }, 'access.a.example.roles'), 'a');
  for (const path of ['constructor', 'a.length', 'b', 'b.c'])
    t.equal(claimAt({ a: 'x', b: null }, path), undefined);
});

t.test('the highest matching role wins, and values match as a whole', async (t) => {
  const roles = [
    { value: 'Büro', role: 'viewer' },
    { value: 'admin', role: 'admin' },
  ] as const;
  t.same(rightsFromClaim(['Büro', 7, 'admin'], { roles }), { role: 'admin' });
  t.same(rightsFromClaim('Bu\u0308ro', { roles }), { role: 'viewer' });
  for (const claim of ['not admin', 'Admin', 'admins', { admin: false }, [['admin']], true, [], undefined])
    t.equal(rightsFromClaim(claim, { roles }), undefined);
  t.same(rightsFromClaim(undefined, { roles, defaultRole: 'viewer' }), { role: 'viewer' });
});

t.test('scopes add up, but never to more than the rules allow', async (t) => {
  const scopeOf = (...scopes: Scope[]) =>
    rightsFromClaim('x', { roles: scopes.map((scope) => ({ value: 'x', role: 'operator', ...scope })) })
      ?.scope;
  const webAtA = { sites: ['a'], services: ['web'] };
  t.same(scopeOf({ sites: ['a'] }, { sites: ['b'] }), { sites: ['a', 'b'] });
  t.equal(scopeOf(webAtA, {}), undefined);
  t.same(scopeOf({ sites: ['a'] }, { services: ['web'] }), { sites: ['a'] });
  t.same(scopeOf(webAtA, { sites: ['b'], services: ['db'] }), webAtA);
});
