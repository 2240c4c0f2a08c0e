import { TestVendor } from '@shoal/common/testing';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { startController } from '../controller.js';
import { admin, apply, blueprint, ended, options } from '../controller.test.support.js';
import { enroll, FakeAgent } from '../serve/link/fake-agent.test.support.js';

const vendor = await TestVendor.create();
const database = blueprint
  .replaceAll('web', 'db')
  .replace(
    'parameters:',
    'peers: {voters: voters}\nparameters:\n  voters: {type: array, items: {type: string}, description: who votes, default: []}',
  );
const db = (voter: string, name = 'db'): string =>
  `  ${name}: { blueprint: db, nodes: [east-1, west-1, ${voter}], params: { voters: [${voter}] } }\n`;
const web = (nodes: string): string => `  web: { blueprint: web, nodes: ${nodes} }\n`;
const specOf = (...services: string[]): string => `cluster: shoal\nservices:\n${services.join('')}`;
const refused = { code: 'resource_exhausted', reason: 'license-site-limit' };

/** With an e-commerce license. A node's name begins with its site. */
async function cluster(t: Test, names: readonly string[]) {
  t.teardown(() => undefined);
  const directory = t.testdir({
    blueprints: { web: { 'blueprint.yaml': blueprint }, db: { 'blueprint.yaml': database } },
  });
  const controller = await startController({ ...options(directory), trustedLicenseKeys: vendor.trust });
  t.teardown(() => controller.stop());
  const { parts, addresses } = controller;
  await parts.license.install(await vendor.issue({ id: 'L-1', tier: 'e-commerce' }), admin);
  const { token } = await parts.tokens.create({ ttlMs: 60_000, uses: 20, createdBy: 'ann' });
  const agents = new Map<string, FakeAgent>();
  const connect = async (name: string, site = name.split('-')[0]): Promise<void> => {
    agents.get(name)?.close();
    const identity = agents.get(name)?.identity ?? (await enroll(addresses.grpc, token, name, site));
    const agent = new FakeAgent(addresses.grpc, identity);
    agents.set(name, agent);
    t.teardown(() => agent.close());
    await agent.connect(site);
  };
  for (const name of names) await connect(name);
  const rollOut = async (...services: string[]): Promise<void> => {
    const { revision } = await apply(controller, specOf(...services));
    await ended(controller, revision);
    t.equal((await parts.rollouts.get(revision)).status, 'succeeded');
  };
  return { parts, connect, rollOut, sites: () => parts.license.view().limits.sites };
}

t.test('the site of a voter joins before the spec names it, and gets no other service', async (t) => {
  const { parts, connect, rollOut, sites } = await cluster(t, ['south-1', 'east-1', 'east-2', 'west-1']);
  await t.rejects(connect('north-1'), {
    ...refused,
    message: /in use: east, south, west, of which one can only get voters$/,
  });
  await t.rejects(rollOut(web('all')), refused);
  await rollOut(db('south-1'), web('[east-1, east-2, west-1]'));
  t.strictSame(sites(), { limit: 2, used: 2, uncounted: 1 });
  t.same(parts.license.warnings(), []);
  for (const nodes of ['all', '[east-1, south-1]', '{ site: south }', 'all, count: 1'])
    await t.rejects(rollOut(db('south-1'), web(nodes)), {
      ...refused,
      message:
        'services.web: with it in south, services would run in 3 locations, but the license L-1 (e-commerce) allows 2',
    });

  await connect('east-2', 'south');
  await until('the move is refused', () => parts.license.warnings().length > 0);
  t.match(parts.license.warnings(), [{ code: 'license-site-refused' }]);
  await rollOut(db('south-1'), web('[east-1, west-1]'));
  await until('the node moves once it runs nothing', () => parts.nodes.view('east-2').site === 'south');
});

t.test('voters can move, but leave at most two sites uncounted', async (t) => {
  const { connect, rollOut, sites } = await cluster(t, ['east-1', 'west-1', 'south-1']);
  await rollOut(db('south-1'));
  await connect('north-1');
  await rollOut(db('south-1'), db('north-1', 'other'));
  t.strictSame(sites(), { limit: 2, used: 2, uncounted: 2 });
  await t.rejects(connect('moon-1'), refused);
  await connect('south-1', 'moon');
  await rollOut(web('[east-1, west-1]'));
  t.strictSame(sites(), { limit: 2, used: 3, uncounted: 1 }, 'removing voters is never refused');
  await t.rejects(rollOut(web('[east-1, west-1, north-1]')), refused, 'and makes no room');
});

t.test("a person can't restore services to the site of a voter, but a rollback can", async (t) => {
  const { parts, connect, rollOut, sites } = await cluster(t, ['east-1', 'west-1']);
  await rollOut(web('all'));
  await t.rejects(connect('south-1'), { ...refused, hint: /To add it as a voter/ });
  await rollOut(web('[east-1, west-1]'));
  await connect('south-1');
  for (const part of [{}, { services: ['web'] }])
    await t.rejects(parts.specChanges.restore({ revision: 1, reason: '', ...part }, admin), refused);
  const undo = { from: 1, revision: 2, reason: 'bad', units: ['web'], together: { writes: [] } };
  await parts.queue.run(() => parts.specChanges.undo(undo));
  t.strictSame(sites(), { limit: 2, used: 3 });
  t.match(parts.license.warnings(), [{ code: 'license-sites-exceeded' }]);
  await t.rejects(connect('north-1'), refused);
});

t.test('without the license, what runs can still change', async (t) => {
  const { parts, rollOut } = await cluster(t, ['east-1', 'west-1', 'south-1']);
  await rollOut(db('south-1'));
  await parts.license.remove('L-1', admin);
  await rollOut(db('south-1'), web('[east-1, west-1]'));
  await t.rejects(rollOut(db('south-1'), web('all')), refused);
});
