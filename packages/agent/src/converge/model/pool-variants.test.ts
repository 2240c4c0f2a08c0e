import { surgeTag, type TemplateMember } from '@shoal/common';
import { t } from 'tap';
import { type PoolParams, poolVariants } from './pool-variants.js';

const shop = { service: 'shop', port: 80 };

/** The first `drained` of them are drained. */
function members(count: number, drained = 0, tags = {}): TemplateMember[] {
  return Array.from({ length: count }, (_, index) => {
    const draining = index < drained ? ['shop'] : [];
    return { host: `10.0.0.${index}`, services: { shop: 'healthy' }, draining, tags } as never;
  });
}

const variantsOf = (all: TemplateMember[], params: PoolParams = {}) =>
  poolVariants({ backends: { shop }, ...params }, all)['shop_pool'];

t.test('a drain chooses a subset of the same upstreams', async (t) => {
  for (const [count, drained] of [
    [2, 1],
    [6, 3],
    [6, 5],
    [8, 2],
    [16, 1],
  ] as const) {
    const all = members(count, drained);
    const { id, subsets = [], choice = '' } = variantsOf(all) ?? {};
    t.hasStrict(variantsOf(members(count)), { id, choice: 'all' });
    t.same(subsets[Number(choice.replace('subset.', '')) - 1], all.slice(drained), `${drained} of ${count}`);
  }
});

t.test('other members get another id', async (t) => {
  t.not(variantsOf(members(2))?.id, variantsOf(members(3))?.id);
});

t.test('a second copy is chosen by its address', async (t) => {
  const tags = surgeTag(new Map([['shop', { port: 81, replaces: 80 }]]));
  const { id } = variantsOf(members(1)) ?? {};
  t.hasStrict(variantsOf(members(1, 0, tags)), { id, choice: 'all' });
  t.hasStrict(variantsOf(members(1, 1, tags)), { id, choice: 'copy.10.0.0.0:81' });
});

t.test('a pool is left to a reload if its subsets would be too large', async (t) => {
  for (const all of [members(8, 3), members(9, 2), members(17, 1), members(1000, 1)])
    t.equal(variantsOf(all), undefined);
  const others = Object.fromEntries(Array.from({ length: 199 }, (_, index) => [`b${index}`, shop]));
  t.ok(variantsOf(members(3, 2), { backends: { ...others, shop } }));
  t.notOk(variantsOf(members(4, 1), { backends: { ...others, shop } }));
  t.notOk(variantsOf(members(6, 1), { backends: { shop: { ...shop, sticky: 'ip', weights: { a: 100 } } } }));
});

t.test("a pool is left to a reload if the operator's directives may use it", async (t) => {
  for (const extraConfig of ['proxy_pass http://shop_pool;', 'proxy_pass http://$to;', 'include /etc/more;'])
    t.notOk(variantsOf(members(2), { extraConfig }), extraConfig);
  t.notOk(variantsOf(members(2), { serverName: '~^(.+)$', extraConfig: 'add_header Tenant $1;' }));
  t.ok(variantsOf(members(2), { extraConfig: 'proxy_pass http://other; add_header Path $uri;' }));
});
