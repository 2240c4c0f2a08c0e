import { randomBytes } from 'node:crypto';
import { createLogger, type MemberView } from '@shoal/common';
import { ownNetwork } from '@shoal/common/testing/own-network';
import t from 'tap';
import { askMember, memberAnswer } from './ask-member.js';
import { ClaimListener } from './claim-listener.js';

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
  listener.answerWith(() => new Promise(() => undefined));
  t.equal(await ask([key]), 'silent', 'one that hangs is');
});
