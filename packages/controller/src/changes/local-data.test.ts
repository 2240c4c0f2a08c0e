import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { admin, apply } from '../controller.test.support.js';
import { builtinCluster, specWith } from './counts.test.support.js';

const nodes = { a: 'default', b: 'default', c: 'default' };
const release = `url: "https://shop.example/shop", sha256: ${'a'.repeat(64)}`;
const shop = (place: string, params = '', more = {}) =>
  specWith({ shop: `${place}, params: { ${release}, dataPaths: [uploads], ${params} }`, ...more });

t.test('a change that splits or leaves data is refused, unless the spec says that it may', async (t) => {
  const { controller, settled } = await builtinCluster(t, nodes);
  const split = /2 nodes would each have their own files in uploads/;
  await t.rejects(apply(controller, shop('nodes: [a, b]')), split);
  await t.rejects(apply(controller, shop('count: 2')), split);
  const worker = { jobs: 'blueprint: app, extends: shop, nodes: [b], params: { command: [./shop] }' };
  await t.rejects(apply(controller, shop('nodes: [a]', '', worker)), split);
  await apply(controller, shop('nodes: [a]'));
  await settled(1);
  await t.rejects(apply(controller, shop('nodes: [b]')), /its data is on a, so it would start empty on b/);
  await t.rejects(apply(controller, shop('nodes: [b]', 'offSite: { restore: newest }')), /its data is on a/);
  await apply(controller, shop('nodes: [b]', 'offSite: { restore: never }'));
  await settled(2);
  await apply(controller, shop('nodes: [a, b]', 'localData: per-node'));
  await settled(3);
  await apply(controller, shop('nodes: [a, b]'));
  t.equal(await settled(4), 'succeeded', 'what already runs is no reason to refuse');
  await t.rejects(apply(controller, shop('nodes: all')), /3 nodes would/);
  await apply(controller, shop('nodes: all', 'localData: cache'));
  t.equal(await settled(5), 'succeeded');
});

t.test('an instance stays with its data, also at a count of 0 and when its node is removed', async (t) => {
  const { controller, running, settled } = await builtinCluster(t, nodes);
  const { nodeChanges, status } = controller.parts;
  const other = { other: `nodes: [a], params: { ${release} }` };
  await apply(controller, shop('count: 1'));
  await settled(1);
  await apply(controller, shop('count: 0', '', other));
  await settled(2);
  await apply(controller, shop('count: 1', 'port: 81', other));
  await settled(3);
  t.same(running('shop'), ['a'], 'although other nodes run fewer services');
  await apply(controller, shop('count: 1', 'port: 81'));
  await settled(4);
  await nodeChanges.remove('a', admin, { keepGossipKey: true });
  const notice = async () => (await status.view()).notices.find(({ code }) => code === 'instances-missing');
  t.match(await until('the notice', notice), { text: /only 0 of 1 .* It stays with its data/ });
  await apply(controller, shop('count: 1', 'port: 81, offSite: { restore: never }'));
  await until('the move', () => running('shop').includes('b'));
});

t.test('only a host that replaces one with data is told to expect it', async (t) => {
  const { controller, agent, join, settled } = await builtinCluster(t, nodes);
  const expectsData = async (node: string) => {
    const service = await until('its manifest', () => agent(node).offers.at(-1)?.services[0]);
    return JSON.stringify(service.params).includes('"hadData":true');
  };
  await apply(controller, shop('nodes: all', 'localData: per-node'));
  await settled(1);
  await controller.parts.nodeChanges.remove('a', admin, { keepGossipKey: true });
  await join('a');
  await join('d');
  t.same([await expectsData('a'), await expectsData('b'), await expectsData('d')], [true, false, false]);
});
