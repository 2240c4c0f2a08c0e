import { createHash } from 'node:crypto';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { type Manifest, manifestHash } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import { type Test, t } from 'tap';
import { type Clock, systemClock } from '../../host/clock.js';
import { manifestOf, startHost, type TestHost, toyService } from '../testing/harness.test.support.js';

/** Waits within an attempt take no time. */
const hasty: Clock = { ...systemClock, sleep: (ms, signal) => systemClock.sleep(Math.min(ms, 50), signal) };
/** The same, but a retry is never due. */
const patient: Clock = {
  ...systemClock,
  sleep: (ms, signal) => systemClock.sleep(ms > 4000 ? 3_600_000 : Math.min(ms, 50), signal),
};
const content = 'a package';

interface Scene {
  readonly host: TestHost;
  readonly directory: string;
  /** What the server answers from now on. */
  status: number;
  manifest(revision: number): Manifest;
}

async function sceneOf(t: Test, port: number, clock: Clock = hasty): Promise<Scene> {
  const directory = t.testdir();
  const server = createServer((_request, response) => {
    response.statusCode = scene.status;
    response.end(content);
  });
  await new Promise<void>((resolve) => server.listen(port, '127.40.0.1', resolve));
  t.teardown(() => server.close());
  // A wait is randomized down to half of this, and must stay above the threshold of `patient`.
  const retry = { first: 10_000, longest: 120_000 };
  const host = await startHost(t, { dataDir: join(directory, 'data'), clock, retry });
  const sha256 = createHash('sha256').update(content).digest('hex');
  const url = `http://127.40.0.1:${port}/package`;
  const scene: Scene = {
    host,
    directory,
    status: 503,
    manifest: (revision) =>
      manifestOf(
        revision,
        toyService({
          directory,
          port: port + 1,
          body: `revision ${revision}`,
          steps: [{ type: 'download', id: 'get', url, path: join(directory, 'package'), sha256 }],
        }),
      ),
  };
  return scene;
}

t.test('what fails for a reason that passes is tried again until it works', async (t) => {
  const scene = await sceneOf(t, 18260);
  const { host } = scene;
  const hash = host.offer(scene.manifest(1));
  const report = await until('a third attempt', () => {
    const now = host.converger.report();
    return (now.retry?.attempt ?? 0) > 2 ? now : undefined;
  });
  t.match(report, { state: 'CONVERGING', convergingHash: hash, failedHash: '', runningHash: '' });
  t.match(report.retry, { service: 'toy', step: 'get', message: /answered 503$/ });
  t.ok(host.kinds().includes('get:retrying'), 'whoever follows the rollout sees it');
  scene.status = 200;
  await until('the manifest to run', () => host.converger.report().state === 'IDLE');
  t.match(host.converger.report(), { runningHash: hash, retry: null });
});

t.test('what fails for a reason that lasts is not', async (t) => {
  const scene = await sceneOf(t, 18262);
  scene.status = 404;
  t.match(await scene.host.converge(scene.manifest(1)), { state: 'FAILED', retry: null });
});

t.test(
  'an offer ends the wait: a later request for the same tries now, another one takes its place',
  async (t) => {
    const scene = await sceneOf(t, 18264, patient);
    const { host } = scene;
    const waits = () => until('the node to wait', () => host.converger.report().retry);
    host.offer(scene.manifest(1));
    await waits();
    t.match(await host.converge(manifestOf(2)), { state: 'IDLE', runningRevision: 2, retry: null });
    host.offer(scene.manifest(3));
    await waits();
    scene.status = 200;
    host.offer(scene.manifest(3), true);
    await until('it to run', () => host.converger.report().state === 'IDLE');
    t.match(host.converger.report(), { runningRevision: 3, retry: null });
  },
);

t.test('a part keeps waiting while another is applied, until it has a higher attempt', async (t) => {
  const scene = await sceneOf(t, 18266, patient);
  const { host, directory } = scene;
  const { converger } = host;
  const changeOf = (name: string) =>
    converger.report().changes?.services?.find(({ service }) => service === name);
  host.offer(scene.manifest(1));
  const retry = await until('the wait', () => changeOf('toy')?.retry);
  scene.status = 200;
  const other = toyService({ name: 'other', directory, port: 18268, body: 'other' });
  const both = manifestOf(2, ...scene.manifest(1).services, other);
  const offer = (attempt: number): void => {
    const parts = [
      { revision: 1, attempt },
      { services: ['other'], revision: 2, attempt: 2 },
    ];
    converger.offer(both, manifestHash(both), { attempt: Math.max(2, attempt), parts });
  };
  offer(0);
  await until('the other part', () => changeOf('other')?.state === 'IDLE');
  t.match(changeOf('toy'), { state: 'CONVERGING', runningHash: 'none', retry });
  offer(3);
  await until('both', () => converger.report().state === 'IDLE');
  t.match(converger.report(), { runningHash: manifestHash(both), runningRevision: 2, retry: null });
  const revisions = new Set(host.events.map(({ service, revision }) => `${service} ${revision}`));
  t.strictSame([...revisions], ['toy 1', 'other 2'], 'events name the revision of their part');
});
