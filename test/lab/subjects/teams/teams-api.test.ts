import { type ApplyResult, type RolloutView, sha256 } from '@shoal/common';
import t from 'tap';
import { RestClient } from '../../cluster/rest-client.js';
import { runCases, services, setUp } from './cases.js';
import { createToken, program, Scene } from './scene.js';

// One service is released by the API, beside another's deploy, canary, new secret, refused version and watch.

t.setTimeout(1_200_000);
t.test('teams release by the API, each with a token for its service', async (t) => {
  const scene = await Scene.create(t, Object.keys(services));
  const { cluster } = scene;
  await setUp(scene);
  const tokens = new Map<string, string>();
  for (const name of Object.keys(services))
    tokens.set(name, await createToken(cluster, name, '--service', name));

  const post = <T>(service: string, path: string, body: object): Promise<T> =>
    new RestClient(cluster.controller, tokens.get(service) ?? '').post(path, body);
  const change = async (service: string, verb: string, body: object): Promise<RolloutView> =>
    scene.settled((await post<ApplyResult>(service, `services/${service}/${verb}`, body)).revision);
  await runCases(t, scene, {
    async deploy(service, version, strategy) {
      const text = program(version);
      const file = { service, sha256: sha256(text), bytes: text.length };
      await post(service, 'uploads/write', { ...file, data: btoa(text) });
      const { reference } = await post<{ reference: string }>(service, 'uploads', {
        ...file,
        name: `${service}.js`,
      });
      return change(service, 'deploy', { upload: reference, strategy });
    },
    promote: (service, revision) => post(service, 'rollout/promote', { revision }),
    rollBack: (service) => change(service, 'restore', {}),
  });
});
