import { join } from 'node:path';
import { createLogger } from '@shoal/common';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { until } from '@shoal/common/testing/until';
import { startController } from '@shoal/controller';
import t from 'tap';
import { Agents } from '../agents.js';
import { temporaryDirectory } from '../demo.js';

t.test('an agent whose certificate expired during an outage returns by itself', async (t) => {
  const [directory, network] = [await temporaryDirectory(t), await ownNetwork('127.119')];
  const start = (aheadMs: number) =>
    startController({
      env: {},
      now: () => Date.now() + aheadMs,
      config: {
        dataDir: join(directory, 'controller'),
        certificateTtl: '1h',
        http: { listen: `${network}.1:0` },
        grpc: { listen: `${network}.1:9898` },
        gossip: { listen: `${network}.1:9896` },
      },
      logger: createLogger({ name: 'controller', level: 'silent' }),
    });
  let controller = await start(0);
  t.teardown(() => controller.stop());
  const agents = new Agents(t, { directory, network, controller: controller.addresses.grpc });
  await agents.start(
    1,
    (await controller.parts.tokens.create({ ttlMs: 600_000, uses: 1, createdBy: 'ann' })).token,
  );
  const connected = () =>
    until('the node', () => controller.parts.nodes.views().find((node) => node.connected), 60_000);
  const before = await connected();
  await controller.stop();
  controller = await start(2 * 3_600_000);
  t.ok((await connected()).certificateExpiresAt > before.certificateExpiresAt + 3_600_000);
});
