import { createLogger } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { AddressWatch } from '../../membership/address-watch.js';
import { AddressChoice } from './address-choice.js';

const logger = createLogger({ name: 'agent', level: 'silent' });
const [old, next] = ['10.0.0.1:9896', '10.0.0.2:9896'];

function node({ listen = '0.0.0.0:9896', trialMs = 600_000 } = {}) {
  const hints = { listen, advertise: old, chosen: '' };
  const addresses = ['127.0.0.1', '10.0.0.1', 'fd00::1', '10.0.0.2'];
  const membership = { address: old, pool: { nodes: () => [], backendPorts: {} } };
  const changed = (address: string) => void Object.assign(membership, { address });
  const network = {
    addresses: () => addresses,
    routed: async () => undefined,
    resolve: async () => undefined,
  };
  const store = async (chosen: string) => void Object.assign(hints, { chosen });
  const choice = new AddressChoice({
    ...network,
    membership,
    logger,
    changed,
    store,
    trialMs,
    stored: () => hints,
  });
  const watch = new AddressWatch({
    hints,
    logger,
    network,
    changed,
    announced: () => membership.address,
    translated() {},
  });
  const ask = (step: string, address = '10.0.0.2') =>
    choice.answer({ id: '1', step, address, node: '', always: false });
  return { hints, addresses, membership, watch, ask };
}

t.test("addresses that can't work are refused", async (t) => {
  const { ask } = node();
  t.same(await ask('check'), { id: '1', address: next });
  t.match(await ask('check', '10.0.0.3'), { error: /it has 10.0.0.1, fd00::1/ });
  t.match(await ask('check', '127.0.0.1'), { error: /loopback/ });
  t.match(await ask('check', 'fd00::1'), { error: /gossip.listen/ });
  t.match(await node({ listen: old }).ask('check'), { error: /gossip.listen/ });
});

t.test('a trial that nobody confirms ends by itself', async (t) => {
  const { ask, membership, hints } = node({ trialMs: 20 });
  await ask('try');
  t.equal(membership.address, next);
  await until('the old address', () => membership.address === old);
  t.match(await ask('keep'), { error: /in time/ });
  t.equal(hints.chosen, '');
});

t.test('a chosen address applies whenever the host has it', async (t) => {
  const { ask, membership, addresses, watch } = node();
  const announced = () => watch.check().then(() => membership.address);
  for (const step of ['try', 'keep']) await ask(step);
  t.equal(await announced(), next);
  addresses.pop();
  t.equal(await announced(), old);
  addresses.push('10.0.0.2');
  t.equal(await announced(), next);
  for (const step of ['try', 'keep']) await ask(step, '');
  t.equal(await announced(), old);
});
