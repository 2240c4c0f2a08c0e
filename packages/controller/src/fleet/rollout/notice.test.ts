import t from 'tap';
import { attentionNotice, rolloutNotice } from './notice.js';
import { failure, World } from './world.test.support.js';

t.test('a failed rollout has the same code and severity in the status of the cluster', async (t) => {
  const world = new World();
  world.add('a');
  const begun = world.begin();
  world.fails('a');
  const failed = world.settle(begun);
  const own = rolloutNotice(failed, failed.revision);
  t.match(own, { code: 'rollout-failed', severity: 'critical', subject: { kind: 'rollout', name: '2' } });
  const inStatus = attentionNotice(failed, world.at);
  t.match(inStatus, { code: own?.code, severity: own?.severity, subject: own?.subject, at: own?.at });
  t.equal(inStatus?.text, 'The rollout of revision 2 failed');
});

t.test('a rejected revision is no emergency, and has to be corrected', async (t) => {
  const world = new World();
  world.add('a');
  world.add('b');
  const begun = world.begin();
  world.fails('a', { ...failure, untouched: true });
  const rejected = world.settle(begun);
  t.match(attentionNotice(rejected, world.at), {
    code: 'rollout-failed',
    severity: 'warning',
    text: 'The rollout of revision 2 was rejected; nothing was changed',
  });
  t.match(rolloutNotice(rejected, 2), {
    severity: 'warning',
    actions: [{ code: 'correct', link: '/apply?from=2' }, { code: 'rollout-retry' }],
  });
});
