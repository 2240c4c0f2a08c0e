import { join } from 'node:path';
import type { ManifestService } from '@shoal/common';
import { t } from 'tap';
import { fetchText, manifestOf, notesOf, startHost, toyService } from '../testing/harness.test.support.js';

const asMemo = (service: ManifestService): ManifestService => ({
  ...service,
  name: 'memo',
  originalNames: { memo: 'toy' },
});

t.test('a renamed service keeps its process, also through a failed change and an undo', async (t) => {
  const directory = t.testdir();
  const host = await startHost(t, { dataDir: join(directory, 'data') });
  const toy = (body: string) => toyService({ directory, port: 18590, body });
  const names = () => host.converger.inForce().services.map(({ name }) => name);
  await host.converge(manifestOf(1, toy('one')));
  t.same(await host.converger.check(manifestOf(2, asMemo(toy('one')))), [], 'a dry run finds nothing to do');
  t.match(await host.converge(manifestOf(2, asMemo(toy('one')))), {
    failure: null,
    services: [{ service: 'memo', process: 'running', health: 'healthy' }],
  });
  await t.rejects(host.converger.leftovers.list('toy'), /still has toy/);
  t.match(await host.converge(manifestOf(3, toy('bad'))), { failure: { service: 'toy' } });
  t.equal((await host.converge(manifestOf(4, asMemo(toy('one'))))).runningRevision, 4);
  t.same(names(), ['memo']);
  t.same(notesOf(directory), ['start']);
  await host.converge(manifestOf(5, toy('two')));
  t.same([names(), notesOf(directory)], [['toy'], ['start', 'reload']]);
  t.match(await fetchText('http://127.40.0.1:18590/'), 'two');
});
