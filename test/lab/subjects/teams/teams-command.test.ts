import assert from 'node:assert';
import type { RolloutView } from '@shoal/common';
import t from 'tap';
import { runCases, services, setUp } from './cases.js';
import { createToken, Scene } from './scene.js';

// One service is released by command, beside another's deploy, canary, new secret, refused version and watch.

t.setTimeout(1_200_000);
t.test("teams release by command; only shop's has a scope", async (t) => {
  const scene = await Scene.create(t, Object.keys(services));
  const { cluster } = scene;
  await setUp(scene);
  const token = await createToken(cluster, 'shop', '--service', 'shop');
  const scoped = [`SHOAL_TOKEN=${token}`, 'SHOAL_SERVER=controller:9898'];

  const change = async (service: string, ...args: string[]): Promise<RolloutView> => {
    const text = await scene.run(args, service === 'shop' ? scoped : []);
    const revision = /revision (\d+) committed/.exec(text)?.[1];
    assert(revision, text);
    const rollout = await scene.settled(Number(revision));
    assert.match(text, rollout.status === 'failed' ? /^7:/ : /^0:/);
    return rollout;
  };
  await runCases(t, scene, {
    async deploy(service, version, strategy) {
      const flags = strategy ? ['--strategy', strategy, '--no-wait'] : [];
      return change(service, 'deploy', service, await scene.build(version), ...flags);
    },
    promote: async () => assert.match(await scene.run(['rollout', 'promote'], scoped), /^0:/),
    rollBack: (service) => change(service, 'undo', service, '--yes'),
  });
});
