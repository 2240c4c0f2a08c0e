import t from 'tap';
import type { Spec } from '../spec/spec.js';
import { changeRanks } from './change-ranks.js';

t.test('a node that loses what others needed comes after them all', async (t) => {
  const places = ['a', 'b', 'c', 'd', 'e'].map((name) => ({ name, site: 's' }));
  const service = (nodes: readonly string[], needs: readonly string[] = []) => ({
    blueprint: 'web',
    nodes,
    needs,
  });
  const three = { db: service(['a']), api: service(['b'], ['db']), web: service(['c'], ['api']) };
  const ranks = (before: Spec['services'], after: Spec['services']) =>
    Object.fromEntries(changeRanks(before, after, places));
  t.strictSame(ranks(three, three), { a: 0, b: 1, c: 2, d: 0, e: 0 }, 'nothing goes');
  t.strictSame(ranks({}, three), ranks(three, three), 'what comes');
  t.strictSame(ranks(three, { web: service(['e']) }), { a: 2, b: 1, c: 0, d: 0, e: 0 }, 'what goes');
  const moved = { ...three, db: service(['d']) };
  t.strictSame(
    ranks(three, moved),
    { a: 3, b: 1, c: 2, d: 0, e: 0 },
    'what moves goes when all can do without',
  );
});

t.test('a host with a database and a balancer is ordered by the one that changes', async (t) => {
  const places = ['edge', 'web1', 'web2'].map((name) => ({ name, site: 's' }));
  const withApp = (app: string) => ({
    db: { blueprint: 'db', nodes: ['edge'] },
    [app]: { blueprint: 'app', nodes: ['web1', 'web2'], needs: ['db'] },
    lb: { blueprint: 'lb', nodes: ['edge'], needs: [app] },
  });
  const ranks = (app: string, ...changed: string[]) =>
    Object.fromEntries(changeRanks(withApp('app'), withApp(app), places, () => new Set(changed)));
  t.strictSame(ranks('app', 'app', 'lb'), { edge: 1, web1: 0, web2: 0 }, 'the balancer');
  t.strictSame(ranks('app', 'db', 'app'), { edge: 0, web1: 1, web2: 1 }, 'the database');
  t.strictSame(ranks('app', 'db', 'app', 'lb'), { edge: 0, web1: 0.25, web2: 0.25 }, 'both');
  t.strictSame(ranks('feeds', 'app', 'feeds', 'lb'), { edge: 1, web1: 0, web2: 0 }, 'a renamed application');
});

t.test("a node's unchanged services don't delay its turn", async (t) => {
  const places = ['n1', 'n2', 'n3'].map((name) => ({ name, site: 's' }));
  const services = {
    db: { blueprint: 'db', nodes: ['n1'] },
    shop: { blueprint: 'app', nodes: ['n2'], needs: ['db'] },
    blog: { blueprint: 'app', nodes: ['n2', 'n3'] },
  };
  const ranks = changeRanks(services, services, places, () => new Set(['blog']));
  t.equal(ranks.get('n2'), ranks.get('n3'));
});
