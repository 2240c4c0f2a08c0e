import {
  compressContent,
  createSigningKey,
  type Manifest,
  makeDelta,
  manifestContent,
  manifestHead,
  type Offer,
  sharedHead,
  signDocument,
} from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { manifest, world } from './agent.test.support.js';
import type { FakeController } from './fake-controller.test.support.js';

/** Sends each offer, and expects a request for the full manifest with its reason. */
async function assertUnusable(t: Test, controller: FakeController, bad: [Offer, RegExp][]): Promise<void> {
  const asked = (): string[] => controller.messages.flatMap(({ fullOffer }) => fullOffer?.reason ?? []);
  for (const [index, [offer, reason]] of bad.entries()) {
    controller.send({ offer });
    await until('the request for the full manifest', () => asked().length === index + 1);
    t.match(asked()[index], reason);
  }
}

t.test('accepts only manifests that the cluster signed for this node', async (t) => {
  const { controller, start } = await world(t);
  const { agent, converger } = await start();
  await until('the link', () => agent.status().cluster?.link === 'connected');
  const good = manifest();
  controller.send({ offer: controller.offerOf(good) });
  await until('the offer', () => converger.offers.length === 1);
  t.strictSame(converger.offers[0]?.manifest, good);
  await until('the report', () => controller.messages.some((m) => m.report?.runningRevision === 1));

  const otherKey = createSigningKey();
  const bad: [string, ReturnType<FakeController['offerOf']>, RegExp][] = [
    ['another key', controller.offerOf(manifest({ revision: 2 }), otherKey.privateKeyPem), /signature/],
    ['another node', controller.offerOf(manifest({ revision: 3, node: 'node-2' })), /for node node-2/],
    ['another cluster', controller.offerOf(manifest({ revision: 4, clusterId: 'c-2' })), /for cluster c-2/],
    [
      'another hash',
      { ...controller.offerOf(manifest({ revision: 5 })), hash: 'f'.repeat(64) },
      /contains revision 5/,
    ],
    [
      'a head without its content',
      {
        ...controller.offerOf(manifest({ revision: 6 })),
        manifest: signDocument(manifestHead(manifest(), 'a'.repeat(64)), controller.signing.privateKeyPem),
      },
      /has format undefined/,
    ],
  ];
  for (const [what, offer, message] of bad) {
    controller.send({ offer });
    await until(`the refusal: ${what}`, () =>
      controller.messages.some((m) => m.report?.failedRevision === offer.revision),
    );
    const last = controller.messages.findLast((m) => m.report?.failedRevision === offer.revision);
    t.match(last?.report?.failure?.message, message, what);
    t.equal(last?.report?.runningRevision, 1);
  }
  t.equal(converger.offers.length, 1);
  t.ok(
    controller.messages.some((m) => m.stepEvents.some((e) => e.kind === 'failed' && e.step === 'signature')),
  );
});

t.test('a compressed manifest counts only with a valid head for this node and content', async (t) => {
  const { controller, start } = await world(t);
  const { agent, converger } = await start();
  await until('the link', () => agent.status().cluster?.link === 'connected');
  const whole = controller.offerOf(manifest());
  const head = manifestHead(manifest(), whole.hash ?? '');
  const content = manifestContent(manifest());
  const offerOf = (bytes: Buffer, signed = head, key = controller.signing.privateKeyPem): Offer => ({
    ...whole,
    manifest: null,
    compressed: { head: signDocument(signed, key), content: bytes },
  });
  const good = compressContent(content);
  const bad: [Offer, RegExp][] = [
    [offerOf(good, head, createSigningKey().privateKeyPem), /signature is invalid/],
    [offerOf(good, { ...head, node: 'node-2' }), /for node node-2/],
    [offerOf(compressContent(Buffer.from(`${content} `))), /doesn't match the signed hash/],
    [offerOf(good.subarray(0, 5)), /can't be decompressed/],
    [offerOf(compressContent(Buffer.alloc(17 * 1024 * 1024))), /can't be decompressed/],
  ];
  await assertUnusable(t, controller, bad);
  controller.send({ offer: offerOf(good) });
  await until('the offer', () => converger.offers.length > 0);
  t.strictSame(
    converger.offers.map((offer) => offer.manifest),
    [manifest()],
  );
});

t.test('a head for several nodes counts only for those that it lists', async (t) => {
  const { controller, start } = await world(t);
  const { agent, converger } = await start();
  await until('the link', () => agent.status().cluster?.link === 'connected');
  const whole = controller.offerOf(manifest());
  const { node } = manifest();
  const head = sharedHead(manifest(), whole.hash ?? '', ['node-2', node]);
  const content = compressContent(manifestContent(manifest()));
  const offerOf = (signed: typeof head, key = controller.signing.privateKeyPem): Offer => ({
    ...whole,
    manifest: null,
    compressed: { head: signDocument(signed, key), content },
  });
  const bad: [Offer, RegExp][] = [
    [offerOf(head, createSigningKey().privateKeyPem), /signature is invalid/],
    [offerOf({ ...head, nodes: ['node-2', `${node}0`] }), /for nodes node-2, /],
    [offerOf({ ...head, clusterId: 'c-2' }), /for cluster c-2/],
    [offerOf({ ...head, content: 'a'.repeat(64) }), /doesn't match the signed hash/],
    [offerOf({ ...head, revision: 9 }), /contains revision 9/],
  ];
  await assertUnusable(t, controller, bad);
  controller.send({ offer: offerOf(head) });
  await until('the offer', () => converger.offers.length > 0);
  t.strictSame(
    converger.offers.map((offer) => offer.manifest),
    [manifest()],
  );
});

t.test(
  'an offer may contain only the differences; if they cannot be used, the full manifest is requested',
  async (t) => {
    const { controller, start } = await world(t);
    const { agent, converger } = await start();
    await until('the link', () => agent.status().cluster?.link === 'connected');
    const first = controller.offerOf(manifest({ revision: 1 }));
    controller.send({ offer: first });
    await until('the whole one', () => converger.offers.length === 1);
    const service = { name: 'web' } as Manifest['services'][number];
    const second = controller.offerOf(manifest({ revision: 2, services: [service] }));
    const next = manifest({ revision: 2, services: [service] });
    const content = manifestContent(next);
    const signed = (head: unknown, key: string = controller.signing.privateKeyPem) => signDocument(head, key);
    const head = manifestHead(next, second.hash ?? '');
    const byDelta = (base: Buffer, hash: string | undefined, by = signed(head), made = content): Offer => {
      const parts = makeDelta(base, made).map(({ insert, from, length }) => ({
        insert: Buffer.from(insert),
        from,
        length,
      }));
      return { ...second, manifest: null, delta: { base: hash ?? '', size: made.length, parts, head: by } };
    };
    const base = manifestContent(manifest());
    const asked = (): string[] => controller.messages.flatMap(({ fullOffer }) => fullOffer?.reason ?? []);
    const otherKey = createSigningKey().privateKeyPem;
    const bad: [Offer, RegExp][] = [
      [byDelta(base, 'f'.repeat(64)), /doesn't have manifest ffffffffffff/],
      [byDelta(Buffer.concat([Buffer.alloc(99), content]), first.hash), /the delta copies/],
      [byDelta(base, first.hash, signed(head, otherKey)), /signature is invalid/],
      [byDelta(base, first.hash, signed(next)), /isn't a manifest head/],
      [byDelta(base, first.hash, signed(head), Buffer.from(`${content} `)), /doesn't match the signed hash/],
      [byDelta(base, first.hash, signed({ ...head, node: 'node-2' })), /for node node-2/],
      [byDelta(base, first.hash, signed({ ...head, clusterId: 'c-2' })), /for cluster c-2/],
      [byDelta(base, first.hash, signed({ ...head, revision: 1 })), /contains revision 1/],
      [{ ...byDelta(base, first.hash), hash: 'f'.repeat(64) }, /contains revision 2/],
    ];
    for (const [index, [offer, reason]] of bad.entries()) {
      controller.send({ offer });
      await until('the request for the full manifest', () => asked().length === index + 1);
      t.match(asked()[index], reason, String(reason));
    }
    t.equal(converger.offers.length, 1, 'none of them was applied');
    t.notOk(
      controller.messages.some(({ report }) => report?.failedHash),
      'and none is reported as failed',
    );
    controller.send({ offer: byDelta(base, first.hash) });
    await until('the manifest', () => converger.offers.length === 2);
    t.strictSame(converger.offers[1]?.manifest, manifest({ revision: 2, services: [service] }));
  },
);
