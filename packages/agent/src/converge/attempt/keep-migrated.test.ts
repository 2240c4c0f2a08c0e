import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { type GatePolicy, type ManifestService, type MemberView, manifestHash } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { refusedTag } from '../../membership/refused-tag.js';
import { convergePaths } from '../context/paths.js';
import { change, other, type Scene, scene } from '../drain/scene.test.support.js';
import { fetchText, manifestOf, notesOf, startHost, type TestHost } from '../testing/harness.test.support.js';
import { Journal } from './journal.js';

const rehearsals = [{ service: 'toy', paths: [{ path: '/sale' }] }];
const gate: GatePolicy = { observeMs: 200, changedAnswers: 'stop', rehearsals };
const fails = { type: 'exec', id: 'fails', command: ['false'] } as const;

async function restart(t: Test, { converger, dataDir, members }: TestHost): Promise<TestHost> {
  await converger.stop();
  return startHost(t, { dataDir, members, address: '127.41.0.1' });
}

const settled = ({ converger }: TestHost) =>
  until('the outcome', () =>
    /IDLE|FAILED/.test(`${converger.report().state}`) ? converger.report() : undefined,
  );

/** Tasks need systemd. So an agent resumes revision 2 after the toy's task. A toy with the body `gone` answers 404. */
async function migrate(t: Test, s: Scene, services: ManifestService[]) {
  await change(s, 1, [s.service('one')]);
  await s.host.converger.stop();
  const program = `${s.directory}/toy.mjs`;
  writeFileSync(
    program,
    readFileSync(program, 'utf8').replace("'/healthz') ?", "'/healthz') || current.body === 'gone' ?"),
  );
  const manifest = manifestOf(2, ...services);
  const hash = manifestHash(manifest);
  const begin = { id: 'x', at: Number.MAX_SAFE_INTEGER, hash, revision: 2, attempt: 1, manifest, gate };
  const journal = await Journal.create(convergePaths(s.host.dataDir).attempt, {
    ...begin,
    purpose: 'manifest',
  });
  const question = { origin: s.url.slice(0, -1), host: '', path: '/sale' };
  const requests = [{ question, before: { status: 200, ms: 5000 }, isPending: false }];
  await journal.append({ kind: 'answers', service: 'toy', answers: { requests, backends: {} } });
  await journal.append({ kind: 'migrated', service: 'toy', step: 'task' });
  await journal.close();
  const host = await restart(t, s.host);
  return { host, manifest, hash, report: await settled(host) };
}

t.test('a version that is refused after its task keeps running until it is accepted', async (t) => {
  const s = await scene(t, 18_745);
  const { host: first, manifest, hash, report } = await migrate(t, s, [s.service('gone')]);
  const failure = { step: 'rehearsal', undone: false, message: /404.*toy keeps the new version/ };
  t.match(report, { runningRevision: 2, failedRevision: 2, failure, draining: ['toy'] });
  t.equal(await fetchText(s.url), 'gone');
  t.notMatch(readdirSync(s.directory).join(), 'shoal-backup');

  const host = await restart(t, first);
  t.strictSame(host.converger.draining(), ['toy'], 'also for the next agent');
  await until('its start', async () => (await fetchText(s.url)) === 'gone');
  const isDrainedBeside = (...others: MemberView[]): boolean => {
    host.members = [...host.members.slice(0, 1), ...others];
    host.converger.factsChanged();
    return host.converger.draining().includes('toy');
  };
  t.notOk(isDrainedBeside(), 'the only instance serves');
  t.notOk(isDrainedBeside(other('toy:u')));
  t.notOk(isDrainedBeside(other('toy:h', 'toy')));
  t.notOk(isDrainedBeside({ ...other(), tags: { svc: 'toy:h', ...refusedTag(['toy']) } }));
  t.ok(isDrainedBeside(other()));

  const notes = notesOf(s.directory);
  host.converger.offer(manifest, hash, { attempt: 2, gate });
  t.match(await settled(host), { failedAttempt: 2, failure, draining: ['toy'] }, 'a retry is refused again');
  host.converger.offer(manifest, hash, { attempt: 3, gate: { observeMs: 0 } });
  t.has(await settled(host), { runningHash: hash, failure: null });
  t.strictSame([host.converger.draining(), notesOf(s.directory)], [[], notes]);
});

t.test("a later service's failure neither stops nor drains a migrated worker", async (t) => {
  const s = await scene(t, 18_746);
  const later = s.service('new', { name: 'later', port: 18_747, steps: [fails] });
  const worker = { ...s.service('two'), health: null };
  const { host, report } = await migrate(t, s, [worker, later]);
  t.match(report, { failure: { service: 'later', undone: false }, services: { length: 1 } });
  t.equal(report.runningHash, manifestHash(manifestOf(2, worker)));
  await until('its start', async () => (await fetchText(s.url)) === 'two');
  t.strictSame(host.converger.draining(), []);
});

t.test('an old process that was never replaced keeps running', async (t) => {
  const s = await scene(t, 18_748);
  const next = s.service('two');
  const steps = [{ type: 'service', id: 'run', validate: ['false'] } as const];
  const process = { ...next.process, environment: { NEW: '1' } };
  const { host, report } = await migrate(t, s, [{ ...next, steps, process, health: { url: s.url } }]);
  t.match(report, { runningRevision: 1, failure: { step: 'run', undone: true } });
  await until('its answer', async () => (await fetchText(s.url)) === 'one');
  t.strictSame(host.converger.draining(), []);
});

t.test("the controller's refusal after a task drains the new version, and restarts nothing", async (t) => {
  const s = await scene(t, 18_749);
  await change(s, 12, [s.service('new')]);
  const tasks = [{ version: 'old' }] as unknown as NonNullable<ManifestService['tasks']>;
  const refusal = { revision: 12, service: 'toy', step: 'gate', message: '/sale is gone' };
  const report = await change(s, 11, [{ ...s.service('old'), tasks }], { keepOut: ['toy'], refusal });
  t.match(report, { state: 'FAILED', runningRevision: 12, failedRevision: 12, draining: ['toy'] });
  t.strictSame(notesOf(s.directory), ['start']);
});
