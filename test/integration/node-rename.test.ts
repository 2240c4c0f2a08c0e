import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createLogger } from '@shoal/common';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { until } from '@shoal/common/testing/until';
import type { Actor } from '@shoal/controller';
import t from 'tap';
import { Agents } from '../agents.js';
import { controllerFor } from '../controller.js';
import { temporaryDirectory } from '../demo.js';

const admin: Actor = { name: 'ann', role: 'admin', door: 'grpc' };

t.test('an agent takes its new name, also if it crashed before it stored it', async (t) => {
  const [directory, network] = [await temporaryDirectory(t), await ownNetwork('127.117')];
  const logger = createLogger({ name: 'controller', level: 'silent' });
  const { parts, addresses } = await controllerFor(t, { directory, network, logger });
  const agents = new Agents(t, { directory, network, controller: addresses.grpc });
  const { token } = await parts.tokens.create({ ttlMs: 600_000, uses: 2, createdBy: 'ann' });
  for (const number of [1, 2]) await agents.start(number, token);
  const clusterIs = (names: string) =>
    until(
      `the nodes ${names}`,
      async () => {
        const members = await parts.nodes.ask('n2').members();
        const alive = members.filter(({ state, tags }) => state === 'alive' && tags['role'] === 'agent');
        const leased = parts.nodes
          .views()
          .filter(({ connected, lease }) => connected && lease?.state === 'active');
        return [alive, leased].every(
          (nodes) =>
            nodes
              .map(({ name }) => name)
              .sort()
              .join() === names,
        );
      },
      { retryErrors: true },
    );
  const events = async () => (await parts.timeline.list({}, 100)).events.map(({ text }) => text).join('\n');
  await clusterIs('n1,n2');
  await until('the join to be reported', async () => /(n1|2 nodes) joined/.test(await events()));
  const file = join(directory, 'n1', 'identity.json');
  const before = await readFile(file);

  t.same(await parts.nodeNames.rename('n1', 'shop', admin), { name: 'shop', revision: null, warnings: [] });
  await clusterIs('n2,shop');

  await agents.stop('n1');
  for (const path of [file, `${file}.copy`]) await writeFile(path, before);
  await agents.start(1);
  await clusterIs('n2,shop');
  t.match(JSON.parse(await readFile(file, 'utf8')), { node: 'shop' });

  await parts.nodeNames.rename('shop', 'n1', admin);
  await clusterIs('n1,n2');
  await until('the event', async () => (await events()).includes('ann renamed shop to n1'));
  t.notMatch(await events(), /removed|shop joined/);
});
