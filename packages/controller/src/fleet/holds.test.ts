import { createNotice } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { admin, agents, apply, ended, fixture, specOf, start } from '../controller.test.support.js';
import type { FakeAgent } from '../serve/link/fake-agent.test.support.js';
import type { Nodes } from './nodes/nodes.js';

t.test('nodes get nothing during a hold, and everything after it', async (t) => {
  const controller = await start(t, fixture(t));
  const { nodes, nodeChanges, status } = controller.parts;
  const { holds } = nodes as Nodes;
  const notice = createNotice({ code: 'test', subject: { kind: 'controller', name: '' }, text: 'Wait' });
  holds.set({ notice, allows: ['node.remove'] });
  const [a] = (await agents(t, controller, ['a'])) as [FakeAgent];
  await apply(controller, specOf('one'));
  await nodeChanges.drain('a', undefined, admin);
  await nodes.ask('a').members();
  t.notOk(a.received.some(({ offer, drain, gossipKeys }) => offer || drain || gossipKeys.length > 0));
  t.match((await status.view()).notices, [notice]);
  t.throws(() => holds.check('spec.apply'), { reason: 'controller-on-hold', message: 'Wait' });
  for (const harmless of ['user.disable', 'api-token.revoke', 'audit.accept'])
    t.doesNotThrow(() => holds.check(harmless));
  t.doesNotThrow(() => holds.check('node.remove'));
  t.doesNotThrow(() => holds.check('alert.test'));
  holds.set({ notice: { ...notice, code: 'second', text: 'On standby' }, allows: [] });
  t.throws(() => holds.check('node.remove'), { message: 'On standby' }, 'every hold must allow it');
  holds.release('second');

  holds.release('test');
  await ended(controller, 1);
  await until('the keys', () => a.received.some(({ gossipKeys }) => gossipKeys.length > 0));
  t.ok(a.received.some(({ drain }) => drain?.services.join() === '*'));
});
