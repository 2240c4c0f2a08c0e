import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { admin, apply } from '../controller.test.support.js';
import { encrypt } from '../records/vault/sops.test.support.js';
import { countedCluster, specWith } from './counts.test.support.js';
import { startRegistry, testLogin } from './images/registry.test.support.js';

const skip = needs('docker-registry');
const file = 'cluster.yaml';
const params = (image: string, more = ''): string =>
  `blueprint: container, params: { image: "${image}", registry: { insecure: true${more} } }`;

t.test('a revision keeps its image when the tag moves', { skip }, async (t) => {
  const registry = await startRegistry(t);
  const image = `${registry.host}/web:stable`;
  const first = await registry.push('web:stable', { content: 'first' });
  const cluster = await countedCluster(t, { a: 'default', b: 'default' });
  const { controller, agent, settled } = cluster;
  const { planner, specChanges, revisions } = controller.parts;
  const digestOn = (node: string) => agent(node).offers.at(-1)?.services[0]?.images?.[image]?.digest;
  const spec = specWith({ web: `count: 1, ${params(image)}` });
  await apply(controller, spec);
  await settled(1);
  t.equal(digestOn('a'), first);
  t.match(await apply(controller, spec), { changed: false });

  const second = await registry.push('web:stable', { content: 'second' });
  await specChanges.scale({ name: 'web', count: 2 }, admin);
  await settled(2);
  t.same([digestOn('a'), digestOn('b')], [first, first], 'scaling changes only the count');

  const scaled = (await revisions.get()).spec;
  const moved = [{ kind: 'changed', path: `image ${image} of web`, before: first, after: second }];
  t.same((await planner.plan({ spec: scaled, file, onNodes: false }, admin)).changes, moved);
  t.match(await apply(controller, scaled), { revision: 3, changed: true });
  await settled(3);
  t.same([digestOn('a'), digestOn('b')], [second, second]);
  t.same((await revisions.diff()).changes, moved);

  await registry.stop();
  await specChanges.restore({ revision: 2 }, admin);
  await settled(4);
  t.same([digestOn('a'), digestOn('b')], [first, first], 'a restore needs no registry');
  t.match(await apply(controller, scaled), { revision: 4, changed: false, warnings: [/web:stable/] });
});

t.test(
  "an author with a scope neither updates others' images nor sends their secrets",
  { skip },
  async (t) => {
    const registry = await startRegistry(t);
    const image = `${registry.host}/web:stable`;
    const first = await registry.push('web:stable', { content: 'first' });
    const { controller, agent, settled } = await countedCluster(t, { a: 'default' });
    const { secrets, specChanges } = controller.parts;
    await secrets.set('login', 'of another team', admin);
    const theirs = `nodes: all, ${params(image, ', username: ada, password: { secret: login }')}`;
    await apply(controller, specWith({ theirs }));
    await settled(1);
    const second = await registry.push('web:stable', { content: 'second' });
    const bea = { ...admin, name: 'bea', role: 'operator' as const, scope: { services: ['own'] } };
    const write = (own: string) =>
      specChanges.apply({ spec: specWith({ theirs, own }), file, reason: '' }, bea);
    const absent = params(`${registry.host}/absent:1`, ', username: ada, password: { secret: login }');
    await t.rejects(
      write(`nodes: all, ${absent}`),
      { code: 'permission_denied' },
      'before the registry is asked',
    );
    await write(`nodes: all, ${params(image)}`);
    await settled(2);
    const digests = agent('a')
      .offers.at(-1)
      ?.services.map(({ name, images }) => [name, images?.[image]?.digest]);
    t.same(Object.fromEntries(digests ?? []), { theirs: first, own: second });

    await apply(controller, (await controller.parts.revisions.get()).spec);
    await settled(3);
    await specChanges.restore({ revision: 1 }, bea);
    await settled(4);
    t.match(
      agent('a').offers.at(-1)?.services,
      [{ images: { [image]: { digest: second } } }],
      'nor restores them',
    );
  },
);

t.test(
  "a registry's password can come with the spec",
  { skip: needs('docker-registry', 'sops') },
  async (t) => {
    const open = await startRegistry(t);
    const digest = await open.push('web:stable', { content: 'first' });
    const image = `${(await startRegistry(t, { imagesOf: open, auth: 'htpasswd' })).host}/web:stable`;
    const { controller, agent, settled } = await countedCluster(t, { a: 'default' });
    const { secrets, planner, specChanges } = controller.parts;
    const age = await secrets.recipient();
    const spec = specWith({
      web: `nodes: all, ${params(image, ', username: ada, password: { secret: pull }')}`,
    });
    await t.test('with the real sops', async (t) => {
      const text = encrypt(t, 'a.yaml', `pull: ${testLogin.password}`, { age });
      const change = { spec, file, secretFiles: [{ file: 'a.sops.yaml', text }] };
      await planner.plan({ ...change, onNodes: false }, admin);
      await specChanges.apply({ ...change, reason: '' }, admin);
      await settled(1);
      t.equal(agent('a').offers.at(-1)?.services[0]?.images?.[image]?.digest, digest);
    });
  },
);

t.test('an edit and an undo of one service move no tag of another', { skip }, async (t) => {
  const registry = await startRegistry(t);
  const image = `${registry.host}/web:stable`;
  const first = await registry.push('web:stable', { content: 'first' });
  const { controller, agent, settled } = await countedCluster(t, { a: 'default' });
  const { specChanges, serviceReleases } = controller.parts;
  const digests = () =>
    Object.fromEntries(
      (agent('a').offers.at(-1)?.services ?? []).map(({ name, images }) => [name, images?.[image]?.digest]),
    );
  const service = `count: 1, ${params(image)}`;
  const services = { shop: service, jobs: 'blueprint: container, extends: shop', blog: service };
  await apply(controller, specWith(services));
  await settled(1);
  const second = await registry.push('web:stable', { content: 'second' });
  const edit = async (name: 'shop' | 'jobs', editOf: number) => {
    services[name] += ', drift: repair';
    await specChanges.apply({ spec: specWith(services), file, reason: '', editOf }, admin);
    await settled(editOf + 1);
  };
  await edit('jobs', 1);
  t.same(digests(), { shop: first, jobs: first, blog: first });
  await edit('shop', 2);
  t.same(digests(), { shop: second, jobs: second, blog: first });
  await serviceReleases.restore({ service: 'shop' }, admin);
  await settled(4);
  t.same(digests(), { shop: first, jobs: first, blog: first });
  t.match(await serviceReleases.deploy({ service: 'blog' }, admin), { revision: 5, changed: true });
  await settled(5);
  t.same(digests(), { shop: first, jobs: first, blog: second }, 'a deploy without an upload follows the tag');
  t.match(await serviceReleases.deploy({ service: 'blog' }, admin), { changed: false });
  const third = await registry.push('web:stable', { content: 'third' });
  const { spec } = await controller.parts.revisions.get();
  await specChanges.apply({ spec, file, reason: '', selection: { services: ['blog'], held: [] } }, admin);
  await settled(6);
  t.same(digests(), { shop: first, jobs: first, blog: third }, 'so does a Git commit');
});
