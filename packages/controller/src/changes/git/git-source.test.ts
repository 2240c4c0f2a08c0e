import { execFileSync } from 'node:child_process';
import { createHmac } from 'node:crypto';
import { appendFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { coded } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { keys } from '../../base/store/keys.js';
import type { RunningController } from '../../controller.js';
import {
  admin,
  agents,
  apply,
  blueprint,
  ended,
  fixture,
  specOf,
  start,
} from '../../controller.test.support.js';
import { startControllers } from '../../controllers.test.support.js';
import { rolloutWrites } from '../../fleet/rollout/stored.js';
import { tasksIn } from '../../fleet/tasks/rollout-tasks.js';
import { begunRun } from '../../fleet/tasks/run-record.js';
import { createAuditLog } from '../../records/audit/audit.js';
import { Follower } from './follower.js';
import { call, createWork, following, serveHttps, serveSsh, settled, type Work } from './git.test.support.js';
import { GitSource } from './git-source.js';

const skip = needs('git');
const api = (body: string) => `  api: {blueprint: api, nodes: all, params: {body: ${body}}}\n`;
const spec = (body: string, more = '') => ({ 'cluster.yaml': specOf(body, more) });
const latest = ({ parts }: RunningController) => parts.rollouts.versions.latest;
const auditOf = async ({ parts }: RunningController) =>
  JSON.stringify(await createAuditLog(parts.store).list(100));

async function applyPatch(t: Test, controller: RunningController, work: Work): Promise<void> {
  const { patch, missing } = await call(controller, 'git.patch', {});
  t.same(missing, []);
  execFileSync('git', ['apply'], { cwd: work.path, input: patch, stdio: 'pipe' });
  work.commit('Keep the change');
}

t.test(
  'over SSH, it needs a confirmed host key and the deploy key, and polls',
  { skip: needs('git', 'sshd') },
  async (t) => {
    const work = createWork(t);
    const first = work.commit('Begin', spec('one'));
    const { url, hostKey, directory } = await serveSsh(t, work);
    const controller = await start(t, fixture(t));
    await agents(t, controller, ['n1']);
    await t.rejects(call(controller, 'git.follow', { url }), {
      name: 'ShoalError',
      reason: 'git-host-key-unconfirmed',
      message: hostKey,
    });
    await t.rejects(call(controller, 'git.follow', { url, hostKey: 'SHA256:other' }), {
      name: 'ShoalError',
      reason: 'git-host-key-unconfirmed',
    });
    const { deployKey, problem } = await call(controller, 'git.follow', { url, hostKey, interval: '1s' });
    t.equal(problem?.reason, 'git-login-refused');
    appendFileSync(join(directory, 'authorized_keys'), `${deployKey}\n`);
    await until('a poll', () => latest(controller) === 1);
    t.match(await controller.parts.revisions.get(1), {
      author: 'git:main',
      commit: { id: first, author: 'Zoë Lee', subject: 'Begin' },
    });

    await call(controller, 'git.follow', { interval: '1d' });
    rmSync(join(directory, 'host'));
    execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', join(directory, 'host')]);
    const second = work.commit('Change', spec('two'));
    const [{ fingerprint = '' } = {}] = (await call(controller, 'git.scan', { url })).keys;
    t.match(await settled(controller), {
      problem: { reason: 'git-host-key-changed', text: fingerprint },
      running: { commit: { id: first } },
    });
    t.match((await controller.parts.status.view()).notices, [{ code: 'git-fetch-failed' }]);
    t.match(await controller.parts.conditions(), [{ code: 'git-blocked' }]);
    t.equal((await call(controller, 'git.follow', { hostKey: fingerprint })).deployKey, deployKey);
    t.match(await settled(controller), { problem: null, running: { commit: { id: second }, revision: 2 } });

    await call(controller, 'git.unfollow', {});
    t.same(await call(controller, 'git.get', {}), { source: null });
    t.same(await controller.parts.store.list(keys.settingSecrets), []);
  },
);

t.test('only a signed webhook starts a fetch, and no secret is recorded', { skip }, async (t) => {
  const { controller, work } = await following(t, spec('one'));
  const { url, secret } = await call(controller, 'git.create-webhook', {});
  await settled(controller);
  work.commit('Change', spec('two'));
  const body = '{ "ref":  "refs/heads/main" }';
  const send = async (key: string, type = 'application/json') => {
    const signature = `sha256=${createHmac('sha256', key).update(body).digest('hex')}`;
    return (
      await fetch(url, {
        method: 'POST',
        body,
        headers: { 'content-type': type, 'x-hub-signature-256': signature },
      })
    ).status;
  };
  t.equal(await send('other'), 401);
  t.equal(latest(controller), 1);
  t.equal(await send(secret), 202);
  await until('the commit', () => latest(controller) === 2);
  t.equal(await send(secret, 'application/x-www-form-urlencoded'), 202);
  t.match(await auditOf(controller), /POST \/api\/v1\/git\/webhook/);
  for await (const { key, value } of controller.parts.store.snapshot())
    if ([secret, 'herring-token'].some((one) => Buffer.from(value).includes(one)))
      t.fail(`${key} has a secret`);
});

t.test(
  'a failed commit stays out through other commits and a restart, and its revert is applied',
  { skip },
  async (t) => {
    const { controller, agent, work, directory } = await following(t, spec('one', api('one')));
    const readme = work.commit('Explain', { 'README.md': 'text' });
    t.match(await settled(controller), { running: { commit: { id: readme }, revision: 1 } });
    const offers = agent.offers.length;
    agent.behavior = 'fail';
    const bad = work.commit('Break', spec('bad', api('one')));
    await call(controller, 'git.sync', {});
    await until('the offer', () => agent.offers.length > offers);
    agent.behavior = 'converge';
    t.match(await settled(controller), {
      waiting: { commit: { id: bad }, reason: 'failed', text: /Revision 2 failed/ },
    });
    t.match(JSON.stringify(await controller.parts.gitSource.view()), /nginx -t/);
    t.notMatch(JSON.stringify(await controller.parts.gitSource.view(true)), /nginx -t/, 'not with a scope');
    work.commit('Explain more', { 'README.md': 'more text' });
    t.match((await settled(controller)).waiting, {
      reason: 'failed',
      text: `still has the change of ${bad.slice(0, 7)}`,
    });
    await controller.stop();

    const again = await start(t, directory);
    t.match(await settled(again), { waiting: { reason: 'failed' }, running: { revision: 1 }, paused: null });
    t.equal(latest(again), 2);
    const revert = work.commit('Revert', spec('one', api('one')));
    await call(again, 'git.sync', {});
    t.equal((await again.parts.revisions.get(3)).commit?.id, revert);
  },
);

t.test('until a commit has succeeded, a failed one holds up all services', { skip }, async (t) => {
  const work = createWork(t);
  work.commit('Begin', spec('bad'));
  const { requests: _, ...login } = await serveHttps(t, work);
  const controller = await start(t, fixture(t, ['web', 'api']));
  for (const agent of await agents(t, controller, ['n1'])) agent.behavior = 'fail';
  await call(controller, 'git.follow', login);
  await settled(controller);
  work.commit('Add api', spec('bad', api('one')));
  t.match((await settled(controller)).waiting, { reason: 'failed' });
  t.equal(latest(controller), 1);
});

t.test("a commit that the watch undoes isn't applied again, and doesn't pause", { skip }, async (t) => {
  const { controller, work } = await following(t, spec('one'));
  work.commit('Slow', spec('slow'));
  await settled(controller);
  const { queue, rollouts, specChanges } = controller.parts;
  await queue.run(async () => {
    const state = rollouts.current.at(-1);
    if (state === undefined) throw new Error('no rollout');
    const watch = { status: 'restored', until: 0, service: 'web', text: 'web on n1: errors' } as const;
    const together = { writes: rolloutWrites(state, { ...state, watch }) };
    await specChanges.undo({ from: 1, revision: 2, units: ['web'], reason: 'bad', together });
  });
  const waiting = { reason: 'failed', text: 'Revision 2 was undone: web on n1: errors' };
  t.match(await settled(controller), { waiting, paused: null, running: { revision: 1 } });
  work.git('revert', 'HEAD');
  t.match(await settled(controller), {
    waiting: null,
    running: { commit: { subject: 'Revert "Slow"' }, revision: 3 },
  });
});

t.test('a broken commit is named by file and line, and a good one follows', { skip }, async (t) => {
  const { controller, work } = await following(
    t,
    { 'deploy/cluster.yaml': specOf('one') },
    { folder: 'deploy' },
  );
  work.commit('Broken', { 'deploy/cluster.yaml': specOf('[one') });
  t.match((await settled(controller)).waiting, { reason: 'invalid', text: /deploy\/cluster.yaml:\d+/ });
  work.commit('Secret', {
    'deploy/cluster.yaml': specOf('one'),
    'deploy/services/api.yaml': `services:\n${api('{secret: key}')}`,
  });
  t.match((await settled(controller)).waiting, {
    reason: 'refused',
    problems: [{ position: { file: 'deploy/services/api.yaml', line: 2 } }],
  });
  t.match(await auditOf(controller), /git\.hold/);
  work.commit('Good', { 'deploy/services/api.yaml': `services:\n${api('two')}` });
  t.match(await settled(controller), { waiting: null, notices: [], running: { revision: 2 } });
});

t.test('a revert to the release before a migration waits for a person', { skip }, async (t) => {
  const release = (digit: string) => {
    const params = {
      command: ['./shop'],
      url: `https://example.org/${digit}.tar.gz`,
      sha256: digit.repeat(64),
    };
    const tasks = { migrate: { command: ['./migrate'], beforeRollout: true } };
    return spec('one', `  shop: ${JSON.stringify({ blueprint: 'app', nodes: 'all', params, tasks })}\n`);
  };
  const { controller, work } = await following(t, release('a'));
  const { manifests, taskRuns } = controller.parts;
  work.commit('Release', release('b'));
  await settled(controller);
  for (const revision of [1, 2]) {
    const version = tasksIn(await manifests.content(revision))[0]?.version ?? '';
    const run = {
      id: `${revision}`,
      service: 'shop',
      task: 'migrate',
      node: 'n1',
      trigger: 'rollout',
      version,
    } as const;
    await taskRuns.put({ ...begunRun(run, 1000, Date.now() + revision), result: 'succeeded' });
  }
  const revert = work.commit('Revert', release('a'));
  t.match(await settled(controller), {
    waiting: { text: /has migrated the data of shop/ },
    running: { revision: 2 },
  });
  await call(controller, 'git.approve', { commit: revert });
  t.equal((await settled(controller)).running?.revision, 3);
});

t.test('removing a service with data, and a force push, wait for a person', { skip }, async (t) => {
  const directory = fixture(t, ['web', 'api', 'db']);
  const unit = blueprint.replaceAll('web', 'db').replace('{{ params.body }}', 'StateDirectory=db');
  writeFileSync(join(directory, 'blueprints/db/blueprint.yaml'), unit);
  const db = '  db: {blueprint: db, nodes: all}\n';
  const { controller, work, first } = await following(t, spec('one', api('one') + db), {}, directory);
  work.commit('Remove api', spec('one', db));
  t.match(await settled(controller), { waiting: null, running: { revision: 2 } });
  work.commit('Replace db', spec('one', db.replace('blueprint: db', 'blueprint: api')));
  t.match((await settled(controller)).waiting, { reason: 'removal' });
  const removal = work.commit('Remove db', spec('one'));
  t.match((await settled(controller)).waiting, { reason: 'removal', text: /db \(has data\)/ });
  await t.rejects(call(controller, 'git.approve', { commit: first }), {
    name: 'ShoalError',
    reason: 'git-commit-not-waiting',
  });
  await call(controller, 'git.approve', { commit: removal.slice(0, 7) });
  t.equal((await settled(controller)).running?.revision, 3);
  const rewritten = work.commit('Rewrite', spec('two'), '--amend');
  t.match(await settled(controller), { waiting: { reason: 'force-push' }, running: { revision: 3 } });
  await call(controller, 'git.approve', { commit: rewritten });
  t.equal((await settled(controller)).running?.revision, 4);
});

t.test('a commit waits for the rollout in progress, and then needs no fetch', { skip }, async (t) => {
  const { controller, agent, work } = await following(t, spec('one'));
  agent.behavior = 'hold';
  work.commit('Two', spec('two'));
  await call(controller, 'git.sync', {});
  work.commit('Three', spec('three'));
  t.match(await call(controller, 'git.sync', {}), {
    rollingOut: { revision: 2 },
    waiting: { reason: 'busy' },
  });
  t.same(await controller.parts.conditions(), []);
  agent.behavior = 'converge';
  await controller.parts.driver.request({ what: 'abort', keep: true }, admin);
  await until('the next commit', () => latest(controller) === 3);
});

t.test('a fix replaces a rollout as soon as that only retries', { skip }, async (t) => {
  const { controller, agent, work } = await following(t, spec('one'));
  const offers = agent.offers.length;
  agent.behavior = 'hold';
  work.commit('Wrong URL', spec('wrong'));
  await call(controller, 'git.sync', {});
  await until('the offer', () => agent.offers.length > offers);
  const fix = work.commit('Fix', spec('right'));
  t.match((await call(controller, 'git.sync', {})).notices, [{ actions: [{ code: 'git-approve' }] }]);
  agent.behavior = 'converge';
  agent.sendReport({
    retry: { service: 'web', step: 'download', message: 'refused', attempt: 2, nextAtMs: Date.now() },
  });
  await until('the fix', () => latest(controller) === 3);
  t.match(await settled(controller), { running: { commit: { id: fix } }, waiting: null, paused: null });
  t.equal((await controller.parts.rollouts.get(2)).status, 'superseded');
});

t.test('answers, streams and errors advise a push, except during a pause', { skip }, async (t) => {
  const { controller, agent, work } = await following(t, spec('one'));
  const [operations, { signal }] = [controller.parts.operations(), new AbortController()];
  const ask = async (name: string, input = {}) =>
    JSON.stringify(await operations.call(name, input, admin, signal).catch((error: unknown) => error));
  await ask('secret.set', { name: 'key', value: 'herring' });
  work.commit('Secret', spec('{secret: key}'));
  await settled(controller);
  t.match(await ask('secret.remove', { name: 'key' }), 'Push a spec without it first');
  const offers = agent.offers.length;
  agent.behavior = 'hold';
  work.commit('Remove a page', spec('two'));
  await call(controller, 'git.sync', {});
  await until('the offer', () => agent.offers.length > offers);
  agent.sendReport({
    ...{
      state: 'FAILED',
      failedHash: agent.report.convergingHash ?? '',
      failedRevision: 3,
      convergingHash: '',
    },
    failure: {
      service: 'web',
      step: 'conf',
      ...coded('can-accept', { path: '/old' }, coded('answers-changed', { detail: 'It is gone' })),
      undone: true,
      untouched: true,
    },
  });
  agent.behavior = 'converge';
  t.match((await settled(controller)).waiting?.text, 'shoal git retry --accept /old');
  const events: unknown[] = [];
  for await (const event of operations.watch('rollout.watch', { revision: 3 }, admin, signal))
    events.push(event);
  for (const text of [await ask('status.get'), await ask('rollout.get'), JSON.stringify(events)]) {
    t.match(text, 'Correct the spec and push it: git push');
    t.notMatch(text, /\bapply\b/);
  }
  await call(controller, 'git.pause', {});
  t.match(await ask('rollout.get'), 'shoal apply cluster.yaml');
});

t.test(
  "a view that is read while a commit is stored doesn't take it for a change by hand",
  { skip },
  async (t) => {
    const { controller, work } = await following(t, spec('one'));
    const { revisions, gitSource } = controller.parts;
    work.commit('Two', spec('two'));
    const pages = revisions.pages.bind(revisions);
    let isFirst = true;
    const slow = {
      record: (number: number) => revisions.record(number),
      async *pages(range: { after?: number }) {
        if (isFirst) await gitSource.sync();
        isFirst = false;
        yield* pages(range);
      },
    };
    const reader = new GitSource({ ...controller.parts, revisions: slow }, new Follower(controller.parts));
    t.equal((await reader.view())?.paused, null);
    t.equal(latest(controller), 2);
  },
);

t.test('a source has rights like a token', { skip }, async (t) => {
  const { controller, work } = await following(t, spec('one', api('one')));
  await call(controller, 'git.follow', { scope: { services: ['web'] } });
  work.commit('Inside', spec('two', api('one')));
  t.equal((await settled(controller)).running?.revision, 2);
  work.commit('Outside', spec('two', api('two')));
  t.match((await settled(controller)).waiting, { reason: 'refused', text: /scope/ });
  await call(controller, 'git.follow', { replaceScope: true });
  await settled(controller);
  work.commit('Blueprint', {
    ...spec('two', api('two').replaceAll('api', 'shop')),
    'blueprints/shop/blueprint.yaml': blueprint.replaceAll('web', 'shop'),
  });
  t.match((await settled(controller)).waiting, { reason: 'refused', text: /blueprint/ });
  const { waiting } = await call(controller, 'git.follow', { role: 'viewer' });
  t.equal(waiting?.reason, 'refused');
  await call(controller, 'git.follow', { role: 'operator', blueprints: ['shop'] });
  t.match(await settled(controller), { waiting: null, running: { revision: 4 } });
});

t.test("a change by hand pauses, and its patch fits the repository's files", { skip }, async (t) => {
  const files = {
    'my deploy/cluster.yaml': `\uFEFF# Ours\n${specOf('!file page.html')}`.replaceAll('\n', '\r\n'),
    'my deploy/page.html': 'one',
    'my deploy/services/other.yaml':
      'services:\n  other: {blueprint: api, nodes: all, params: !include other.json}\n',
    'my deploy/other.json': '{\n  "body": "one"\n}\n',
    'my deploy/services/äpi.yaml':
      'services:\n  api:\n    blueprint: api # why\n    nodes: all\n    params: {body: one}',
  };
  const { controller, work } = await following(t, files, { folder: 'my deploy' });
  await ended(
    controller,
    (
      await apply(
        controller,
        specOf(
          'urgent',
          `${api('urgent')}${api('urgent').replace('api:', 'other:')}rollout: {strategy: all-at-once}\n`,
        ),
      )
    ).revision,
  );
  work.commit('Meanwhile', {
    'my deploy/services/new.yaml': `services:\n${api('new').replace('api:', 'new:')}`,
  });
  t.match(await settled(controller), {
    paused: { cause: 'change', by: 'ann', revision: 2 },
    waiting: { reason: 'paused' },
  });
  await t.rejects(call(controller, 'git.resume', {}), {
    name: 'ShoalError',
    reason: 'git-changes-unmerged',
    message: /services.web.params.body/,
  });
  await applyPatch(t, controller, work);
  const read = (name: string) => readFileSync(join(work.path, 'my deploy', name), 'utf8');
  t.equal(read('page.html'), 'urgent');
  t.same(JSON.parse(read('other.json')), { body: 'urgent' });
  t.match(read('services/äpi.yaml'), /# why\n.*\n.*body: urgent/);
  t.match(read('cluster.yaml'), /^\uFEFF# Ours\r\n.*!file page.html.*all-at-once/s);
  await call(controller, 'git.resume', {});
  t.match(await settled(controller), { paused: null, running: { revision: 3 } });
  t.match(
    (await controller.parts.revisions.diff(2, 3)).changes.map(({ path }) => path).join(),
    /^services.new$/,
  );

  await ended(controller, (await apply(controller, specOf('again'))).revision);
  await call(controller, 'git.resume', { discard: true });
  await settled(controller);
  t.same((await controller.parts.revisions.diff(3, 5)).changes, []);
});

t.test('with an environment, the patch changes only its overlay', { skip }, async (t) => {
  const files = {
    ...spec('one', api('one')),
    'environments/live.yaml': '# Nothing yet\n',
    'environments/test.yaml': '',
  };
  const { controller, work } = await following(t, files, { environment: 'live' });
  await ended(controller, (await apply(controller, specOf('urgent'))).revision);
  await applyPatch(t, controller, work);
  t.equal(work.git('diff', '--name-only', 'HEAD^'), 'environments/live.yaml');
  await call(controller, 'git.resume', {});
  const { running } = await settled(controller);
  t.equal(running?.commit.subject, 'Keep the change');
  t.same((await controller.parts.revisions.diff(2, running?.revision)).changes, []);
});

t.test(
  'only the leader fetches, and the next one continues without applying twice',
  { skip: needs('git', 'etcd') },
  async (t) => {
    const work = createWork(t);
    work.commit('Begin', spec('one'));
    const { requests, ...login } = await serveHttps(t, work);
    const controllers = await startControllers(t, { count: 2 });
    const first = await controllers.leader();
    await call(first, 'git.follow', login);
    await settled(first);
    const { url, secret } = await call(first, 'git.create-webhook', {});
    const next = await controllers.changeLeader();
    t.match(await settled(next), { running: { revision: 1 }, paused: null, problem: null });
    work.commit('Change', spec('two'));
    const answer = await fetch(url, { method: 'POST', body: '{}', headers: { 'x-gitlab-token': secret } });
    t.equal(answer.status, 202, 'the former leader forwards the webhook');
    await until('the commit', () => latest(next) === 2);
    await settled(next);
    t.equal(latest(next), 2);
  },
);

t.test('JSON with comments is followed, and a patch leaves that file alone', { skip }, async (t) => {
  const { controller } = await following(t, {
    ...spec('one', '  api: {blueprint: api, nodes: all, params: !include api.json}\n'),
    'api.json': '{\n  // Why\n  "body": "from JSON"\n}\n',
  });
  t.match((await controller.parts.revisions.record(1)).spec, /^ +body: from JSON$/m);
  await ended(controller, (await apply(controller, specOf('one', api('urgent')))).revision);
  const { patch, missing } = await call(controller, 'git.patch', {});
  t.same([patch, missing], ['', ['set services.api.params.body']]);
});
