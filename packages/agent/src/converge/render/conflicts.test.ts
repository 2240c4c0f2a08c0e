import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ManifestService } from '@shoal/common';
import { t } from 'tap';
import { manifestOf, startHost } from '../testing/harness.test.support.js';

type Step = ManifestService['steps'][number];

function service(name: string, ...steps: Step[]): ManifestService {
  const rest = { params: {}, variables: {}, process: {}, health: null, metrics: [], logs: [] };
  return { name, blueprint: 'own', blueprintVersion: '1.0.0', steps, ...rest };
}

const file = (path: string, content: string): Step => ({ type: 'file', id: 'file', path, content });

t.test('one path with different content for two services is refused before anything changes', async (t) => {
  const directory = t.testdir();
  const host = await startHost(t, { dataDir: join(directory, 'data') });
  const [path, marker] = [join(directory, 'app.conf'), join(directory, 'marker')];
  const app = service('app', file(path, 'production'));
  await host.converge(manifestOf(1, app));
  const message = `${path} is needed by two services, "app" and "staging", with different content. Give one of them another path, or remove this node from one of them.`;
  const steps: Step[] = [
    file(path, 'staging'),
    { type: 'link', id: 'link', path, target: 'production' },
    { type: 'download', id: 'download', path, url: 'http://127.40.0.1:1/', sha256: 'a'.repeat(64) },
  ];
  for (const [index, step] of steps.entries()) {
    const manifest = manifestOf(2 + index, service('first', file(marker, '')), app, service('staging', step));
    // The manifest of a plan has no revision yet.
    const planned = { ...manifest, revision: 0 };
    const found = (await host.converger.check(planned)).filter(({ step }) => step === 'conflicts');
    t.same(found, [{ service: 'staging', step: 'conflicts', problem: message }], step.type);
    t.match((await host.converge(manifest)).failure, { service: 'staging', message, untouched: true });
  }
  t.equal(readFileSync(path, 'utf8'), 'production');
  t.notOk(existsSync(marker));
});

t.test("a service that is named like another one's helper unit must be renamed", async (t) => {
  const directory = t.testdir();
  const host = await startHost(t, { dataDir: join(directory, 'data') });
  const unit = join(directory, 'redis-jobs-monitor.service');
  const both = manifestOf(
    1,
    service('jobs', file(unit, 'helper')),
    service('jobs-monitor', file(unit, 'main')),
  );
  t.match((await host.converge(both)).failure, { message: /Rename the new one/, untouched: true });
});

t.test('two services can share equal files and directories, until the content differs', async (t) => {
  const directory = t.testdir();
  const host = await startHost(t, { dataDir: join(directory, 'data') });
  const path = join(directory, 'shared', 'preset');
  const folder: Step = { type: 'directory', id: 'folder', path: join(directory, 'shared') };
  const both = (revision: number, a: string, b: string) =>
    manifestOf(revision, service('a', folder, file(path, a)), service('b', folder, file(path, b)));
  t.match(await host.converge(both(1, 'one', 'one')), { runningRevision: 1 });
  t.match(await host.converge(both(2, 'two', 'two')), { runningRevision: 2 });
  t.match((await host.converge(both(3, 'three', 'two'))).failure, { step: 'conflicts', untouched: true });
  const replaced = await host.converge(manifestOf(4, service('c', file(path, 'four'))));
  t.match(replaced, { runningRevision: 4 }, 'a service takes over the file of a removed one');
});

t.test('a conflict that is restored by a rollback, or already runs, only gets a warning', async (t) => {
  const directory = t.testdir();
  const host = await startHost(t, { dataDir: join(directory, 'data') });
  const path = join(directory, 'app.conf');
  const [a, b] = [service('a', file(path, 'a')), service('b', file(path, 'b'))];
  await host.converge(manifestOf(2, a));
  t.match(await host.converge(manifestOf(1, a, b)), { runningRevision: 1 });
  const changed = manifestOf(3, a, service('b', file(path, 'changed')));
  const warning = /^Warning: .*app\.conf is needed by two services, "a" and "b"/;
  const found = (await host.converger.check(changed)).filter(({ step }) => step === 'conflicts');
  t.match(found, [{ difference: warning, problem: undefined }]);
  t.match(await host.converge(changed), { runningRevision: 3 });
  const events = host.events.filter(({ step, revision }) => step === 'conflicts' && revision === 3);
  t.match(events, [{ kind: 'output', text: warning }]);
  const third = await host.converge(manifestOf(4, a, b, service('c', file(path, 'c'))));
  t.match(third.failure, { service: 'c', step: 'conflicts' }, 'one more service is a new conflict');
});

t.test('two services cannot have one unit, but one can replace the other', async (t) => {
  const directory = t.testdir();
  const lines = ['LoadState=loaded', 'ActiveState=active'];
  const run = async () => ({ code: 0, signal: null, missing: false, timedOut: false, lines });
  const host = await startHost(t, { dataDir: join(directory, 'data'), supervisor: 'systemd', run });
  const withUnit = (name: string, unit: string): ManifestService => ({
    ...service(name, { type: 'service', id: 'run' }),
    process: { unit },
  });
  const app = withUnit('app', 'feeds.service');
  t.match(await host.converge(manifestOf(1, app)), { runningRevision: 1 });
  t.match((await host.converge(manifestOf(2, app, withUnit('staging', 'feeds')))).failure, {
    message:
      'feeds.service is needed by two services, "app" and "staging". Remove this node from one of them.',
    untouched: true,
  });
  t.match(await host.converge(manifestOf(3, withUnit('next', 'feeds.service'))), { runningRevision: 3 });
});
