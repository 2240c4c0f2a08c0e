import { rmSync } from 'node:fs';
import { previousRelease, type StatusView, type VersionsView, version } from '@shoal/common';
import t, { type Test } from 'tap';
import { lastRelease } from '../../cluster/released-packages.js';
import { buildsMount, makeBuilds } from '../../cluster/upgrade-builds.js';
import { createReleasedCluster, newPackages } from './released-cluster.js';

// An upgrade from the previous release fails on the first agent, after the controller has converted its store. One command
// returns the controller: with the same spec, and with a change that no agent could take.

const spec = (body: string): string => `
cluster: shoal
services:
  web: { blueprint: nginx, nodes: [node1, node2], params: { listenPort: 8081, body: ${body} } }
`;

t.setTimeout(1_200_000);
const crash = (text: string): string => `throw new Error('broken build');${text}`;
const builds = await makeBuilds(
  { broken: { name: 'shoal-agent', file: 'usr/lib/shoal/agent.cjs', edit: crash } },
  newPackages,
);
t.teardown(() => rmSync(builds, { recursive: true, force: true }));
const options = { nodes: ['node1', 'node2'], binds: { [buildsMount]: builds } };
const cluster = await createReleasedCluster(t, lastRelease, options);
const { lab, controller, type, versions } = cluster;
await cluster.apply(spec('first'), 'first');

const controllerVersion = async (): Promise<string> =>
  (await cluster.ask<VersionsView>('upgrade', 'show')).controller;
const answer = async (): Promise<string> =>
  (await lab.fetch(`http://${lab.host('node2').address}:8081/`)).body;

async function failUpgrade(t: Test): Promise<void> {
  const failed = await type(`shoal upgrade --yes --timeout 40s ${buildsMount}/broken/*.deb`);
  t.not(failed.code, 0);
  t.match(failed.text, '"shoal upgrade undo"');
  t.same([await controllerVersion(), await versions()], [version, [previousRelease, previousRelease]]);
}

async function undoUpgrade(t: Test): Promise<void> {
  t.equal((await type('shoal upgrade undo --yes')).code, 0);
  t.equal(await controllerVersion(), previousRelease);
  t.equal((await type('shoal rollout watch')).code, 0);
  const isOk = async () => (await cluster.ask<StatusView>('status')).nodes['ok'] === 2;
  await lab.waitFor(isOk, { what: 'both nodes to be ok', timeoutMs: 180_000 });
  t.notMatch((await type('shoal status')).text, 'ahead');
  t.equal((await type('shoal audit verify')).code, 0);
}

await t.test('after a failed upgrade, one command returns the controller', { bail: true }, async (t) => {
  await failUpgrade(t);
  t.match((await type('shoal status')).text, /node1.*shoal upgrade/s);
  await cluster.shoal(['token', 'create']);
  t.match((await type('shoal upgrade undo')).text, /These changes can be lost:.*token\.create.*add --yes/s);
  t.equal(await controllerVersion(), version);
  await undoUpgrade(t);
  await cluster.apply(spec('second'), 'after the return');
  t.match(await answer(), 'second');
});

await t.test('older agents get no change, also not after the return', { bail: true }, async (t) => {
  await failUpgrade(t);
  await controller.write('/root/cluster.yaml', spec('never'));
  t.match(
    (await type('shoal plan cluster.yaml')).text,
    'node2 until the agent is upgraded. Run: shoal upgrade',
  );
  const applied = await type('timeout 10 shoal apply cluster.yaml --yes');
  t.not(applied.code, 0);
  t.match(applied.text, /node2.*shoal upgrade/);
  await undoUpgrade(t);
  t.match(await answer(), 'second');
});
