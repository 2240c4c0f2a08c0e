import { randomBytes } from 'node:crypto';
import { createLogger, type MemberView } from '@shoal/common';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { askMember, type MemberAnswer, memberAnswer } from './ask-member.js';
import { ClaimListener } from './claim-listener.js';
import { RecentMembers } from './recent-members.js';

const logger = createLogger({ name: 'agent', level: 'silent' });
const member = (name: string, tags: MemberView['tags'] = {}, address = ''): MemberView => ({
  name,
  address,
  tags,
  state: 'alive',
  incarnation: 0,
  since: 0,
});

t.test('only the node itself, with a gossip key, can report its tags', async (t) => {
  const network = await ownNetwork('127.119');
  const [key, other] = [randomBytes(32), randomBytes(32)];
  const db = member('db1', { pri: 'x' }, `${network}.1:9896`);
  const ask = (keys: Buffer[], name = db.name) =>
    askMember({ ...db, name }, { clusterId: 'c', keys, listen: `${network}.2:9896` });
  t.equal(await ask([key]), 'silent');
  const listener = new ClaimListener(db.address, logger);
  t.teardown(() => listener.answerWith(undefined));
  listener.answerWith(async (request) => memberAnswer(request, db, [key]));
  t.same(await ask([other, key]), db.tags);
  t.equal(await ask([other]), 'unknown');
  t.equal(await ask([key], 'db2'), 'unknown');
  listener.answerWith(async () => undefined);
  t.equal(await ask([key]), 'unknown', 'an older agent is not taken for lost');
});

t.test('with a frozen pool, choices follow what the nodes answer', async (t) => {
  const pool = [member('db1', { pri: 'old' }), member('db2'), member('web')];
  const answers: Record<string, MemberAnswer> = { db1: 'silent', db2: { pri: 'new' }, db3: 'silent' };
  const asked = new Set<string>();
  let isFrozen = true;
  const recent = new RecentMembers({
    pool: () => pool,
    isOutside: () => isFrozen,
    wanted: () => Object.keys(answers).map((name) => member(name)),
    ask: async ({ name }) => (asked.add(name) && answers[name]) || 'unknown',
    changed: () => undefined,
    logger,
    intervalMs: 5,
  });
  t.teardown(() => recent.stop());
  const shown = () =>
    recent
      .of(pool)
      .map(({ name, tags }) => name + (tags['pri'] ?? ''))
      .join();
  t.equal(shown(), 'db1,db2,web', 'a remembered primary does not count');
  await recent.start();
  await until('the failover', () => shown() === 'db2new,web');
  Object.assign(answers, { db1: {}, db2: {}, db3: { pri: 'newer' } });
  await until('nodes to return, also one that the pool lacks', () => shown() === 'db1,db2,web,db3newer');
  t.notOk(asked.has('web'));
  isFrozen = false;
  await until('the gossip to count again', () => recent.of(pool) === pool);
});
