import {
  createLogger,
  createSigningKey,
  type MemberView,
  type NodeListChange,
  signNodeList,
} from '@shoal/common';
import t from 'tap';
import { type EnrolledNodes, enrolledMembers, stillEnrolled, withChange } from './enrolled.js';
import { NodeListKeeper } from './node-list-keeper.js';

const at = (host: string) => ({ site: 'berlin', host });
const list: EnrolledNodes = new Map(
  Object.entries({ a: at('10.0.0.1'), six: at('fd00::1'), unseen: at('') }),
);
const member = (name: string, host: string): MemberView => ({
  ...{ name, address: `${host}:9896`, state: 'alive', incarnation: 1, since: 0 },
  tags: { role: 'agent', site: 'paris' },
});
const shown = (members: readonly MemberView[]) =>
  members.map(({ name, address, tags }) => `${name} ${address} ${tags['site']}`);

t.test('a member counts only with its listed name and address, and gets its listed site', async (t) => {
  const members = [member('a', '10.0.0.1'), member('six', '[fd00:0:0::1]')];
  const others = [member('a', '10.0.0.9'), member('stranger', '10.0.0.1'), member('unseen', '10.0.0.3')];
  t.same(shown(enrolledMembers([...members, ...others], list)), [
    'a 10.0.0.1:9896 berlin',
    'six [fd00:0:0::1]:9896 berlin',
  ]);
  t.same(enrolledMembers(others, undefined), others, 'without a list');
});

t.test('a remembered member moves to its listed address, or is forgotten', async (t) => {
  const known = [member('a', '10.0.0.9'), member('stranger', '10.0.0.8'), member('unseen', '10.0.0.3')];
  t.same(shown(stillEnrolled(known, list)), ['a 10.0.0.1:9896 berlin']);
});

t.test("a node keeps its address while a restored controller doesn't know it", async (t) => {
  t.same([...withChange(list, { digest: '2', base: '', nodes: { a: at('') } })], [['a', at('10.0.0.1')]]);
});

t.test("only the cluster's own signed list is taken, and kept for the next start", async (t) => {
  const [own, other] = [createSigningKey(), createSigningKey()];
  const directory = t.testdir();
  const logger = createLogger({ name: 'agent', level: 'silent' });
  const keeper = new NodeListKeeper(directory, logger, () => undefined);
  const send = (change: NodeListChange, key = own) =>
    keeper.receive(signNodeList(change, key.privateKeyPem), {
      clusterId: 'c',
      manifestPublicKeyPem: own.publicKeyPem,
    });
  const restarted = async (clusterId: string) => {
    await keeper.saved();
    const next = new NodeListKeeper(directory, logger, () => undefined);
    await next.load(clusterId);
    return next.nodes && [next.digest, ...next.nodes.keys()];
  };
  send({ digest: '1', base: '0', nodes: { a: at('10.0.0.1') } });
  t.equal(keeper.nodes, undefined, 'a change alone is no list');
  send({ digest: '1', base: '', nodes: { a: at('10.0.0.1'), b: at('10.0.0.2') } });
  send({ digest: '2', base: '1', nodes: { b: null, c: at('10.0.0.3') } });
  send({ digest: '3', base: '2', nodes: { d: at('10.0.0.4') } }, other);
  t.same(await restarted('c'), ['2', 'a', 'c']);
  t.equal(await restarted('another cluster'), undefined);
});
