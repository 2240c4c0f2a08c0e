import assert from 'node:assert';
import type { RevisionView, RolloutView, StatusView } from '@shoal/common';
import t from 'tap';
import { ensureInstalledLayer } from '../../cluster/installed-layer.js';
import { ensureGitLayers, settled, startGitServer } from '../git/git-server.js';
import { runCases, services, settings, setUp } from './cases.js';
import { Scene } from './scene.js';

// One service is released through Git, beside another's deploy, canary, new secret, refused version and watch.

t.setTimeout(1_200_000);
t.test('teams release by commits to one branch', async (t) => {
  const layer = await ensureGitLayers();
  const layers = { forge: layer, controller: await ensureInstalledLayer(['shoal'], layer) };
  const scene = await Scene.create(t, Object.keys(services), { spares: ['forge'], layers });
  const { cluster, api } = scene;
  await setUp(scene);
  const forge = await startGitServer(cluster.lab.host('forge'));
  const branch = { ...services };
  const versions: Record<string, string[]> = {};

  const edit = async (service: string, version: string, strategy?: string): Promise<void> => {
    const params = { ...services[service]?.params, upload: await scene.upload(service, version) };
    branch[service] = { ...services[service], params, ...(strategy && { rollout: { strategy } }) };
    versions[service] = [version, ...(versions[service] ?? [])];
  };
  const push = async (subject: string): Promise<string> => {
    await forge.write({ 'cluster.yaml': scene.spec(branch, settings) });
    const id = await forge.commit(subject);
    await forge.run('git push -q origin main');
    return id;
  };
  const pushAndSync = async (subject: string): Promise<string> => {
    const id = await push(subject);
    await api.post('git/sync');
    return id;
  };
  const deploy = async (service: string, version: string, strategy?: string): Promise<RolloutView> => {
    await edit(service, version, strategy);
    const id = await pushAndSync(`Release ${version}`);
    const { number } = await scene.until(`a revision for ${version}`, async () => {
      const { revisions } = await api.get<{ revisions: RevisionView[] }>('revisions');
      const found = revisions.findLast(({ commit }) => commit?.id === id);
      return found ?? assert.fail((await api.get<StatusView>('status')).git?.waiting?.text);
    });
    return scene.settled(number);
  };

  for (const name of Object.keys(services)) await edit(name, `${name}-1`);
  const first = await push('Begin');
  await forge.connect(cluster, 'main', []);
  t.match(await settled(cluster.controller, first), { waiting: null });
  await runCases(t, scene, {
    deploy,
    promote: (_service, revision) => api.post('rollout/promote', { revision }),
    rollBack: (service) => deploy(service, versions[service]?.[1] ?? ''),
  });
  if (!t.passing()) return;
  t.match(await api.get<StatusView>('status'), { git: { paused: null, waiting: { reason: 'failed' } } });
  t.match(await scene.run(['status']), /isn't applied to shop\./, 'the branch still has the undone release');
  await edit('shop', versions['shop']?.[1] ?? '');
  t.has(await settled(cluster.controller, await pushAndSync('Revert shop-5')), { waiting: null });
});
