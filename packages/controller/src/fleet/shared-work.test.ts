import { canonicalJson, parseSpec } from '@shoal/common';
import t from 'tap';
import {
  agents,
  apply,
  awaitsPromotion,
  ended,
  fixture,
  specOf,
  start,
  twoServices,
} from '../controller.test.support.js';
import type { CompiledManifest } from '../records/manifests/compiler.js';
import type { FakeAgent } from '../serve/link/fake-agent.test.support.js';

/** The nodes that the head of an agent's last offer is signed for. */
function signedFor({ received }: FakeAgent): unknown {
  const head = received.findLast(({ offer }) => offer !== null)?.offer?.delta?.head;
  const { node, nodes } = JSON.parse(String(head?.payload));
  return nodes ?? node;
}

t.test('nodes share a signature if they get the same content together', async (t) => {
  const controller = await start(t, fixture(t));
  const all = await agents(t, controller, ['a', 'b', 'other', 'z']);
  // Long enough for a delta to be smaller.
  const page = (word: string): string => `${'x'.repeat(2000)}${word}`;
  const rollOut = async (word: string, strategy: string): Promise<void> => {
    const more = `    perNode: {other: {body: ${page(`other${word}`)}}}\nrollout: {strategy: ${strategy}}\n`;
    await ended(controller, (await apply(controller, specOf(page(word), more))).revision);
  };
  await rollOut('one', 'all-at-once');
  await rollOut('two', 'all-at-once');
  const shared = ['a', 'b', 'z'];
  t.strictSame(all.map(signedFor), [shared, shared, 'other', shared]);
  t.strictSame(
    all.map(({ offers }) => `${offers.at(-1)?.node} ${offers.at(-1)?.services[0]?.params['body']}`),
    [`a ${page('two')}`, `b ${page('two')}`, `other ${page('othertwo')}`, `z ${page('two')}`],
  );
  await rollOut('three', 'one-by-one');
  t.strictSame(all.map(signedFor), ['a', 'b', 'other', 'z'], 'nothing is signed before its turn');
});

t.test('nodes with different manifests share the services that they have in common', async (t) => {
  const controller = await start(t, fixture(t, ['web', 'api']));
  await agents(t, controller, ['a', 'b']);
  const spec = twoServices('one', 'one').replace('api, ', 'api, perNode: { b: { body: other } }, ');
  await ended(controller, (await apply(controller, spec)).revision);
  const entryOn = (name: string, service: string) => {
    const compiled = controller.parts.manifests.at({ name, site: 'default' }, 1) as CompiledManifest;
    t.equal(compiled.content.toString(), canonicalJson({ format: 1, services: compiled.manifest.services }));
    return compiled.manifest.services.find((one) => one.name === service);
  };
  t.equal(entryOn('a', 'web'), entryOn('b', 'web'), 'the same object');
  t.same([entryOn('a', 'api')?.params['body'], entryOn('b', 'api')?.params['body']], ['one', 'other']);
});

t.test('a spec that was parsed for a commit is used for that text only', async (t) => {
  const controller = await start(t, fixture(t));
  const { manifests } = controller.parts;
  await agents(t, controller, ['a']);
  for (const body of ['one', 'two'])
    await ended(controller, (await apply(controller, specOf(body))).revision);
  const preparedAgain = async (revision: number) => {
    await controller.parts.queue.run(async () => {
      manifests.forget(revision);
      await manifests.prepare(revision);
    });
    return manifests.spec(revision)?.services['web']?.params;
  };
  const committed = manifests.spec(2)?.services['web']?.params;
  t.equal(await preparedAgain(2), committed, 'the same object, so it was parsed once');
  t.strictSame(await preparedAgain(1), { body: 'one' });
  manifests.parsed(specOf('refused'), parseSpec(specOf('refused'), 'cluster.yaml'));
  t.strictSame(await preparedAgain(2), { body: 'two' }, 'after a commit that failed');
});

t.test('a node whose services come from several revisions gets deltas too', async (t) => {
  const controller = await start(t, fixture(t, ['web', 'api']));
  const [, b] = (await agents(t, controller, ['a', 'b'])) as [FakeAgent, FakeAgent];
  const change = (web: string, api: string, strategy?: string) =>
    apply(controller, twoServices(web, `${'x'.repeat(2000)}${api}`, strategy));
  await ended(controller, (await change('w1', 'a1')).revision);
  await awaitsPromotion(controller, (await change('w2', 'a1', 'canary')).revision);
  for (const api of ['a2', 'a3']) await ended(controller, (await change('w2', api)).revision);
  t.same(
    b.received.flatMap(({ offer }) => (offer ? [offer.delta !== null] : [])),
    [false, true, true],
  );
});
