import type { RolloutView, ServiceSummary } from '@shoal/common';
import type { Test } from 'tap';
import { type Case, cases } from './verification-cases.js';
import { createScene, moreRequests, type Scene } from './verification-scene.js';
import type { Subject } from './verification-subjects.js';

type Verdict = 'refused' | 'restored' | 'alerted' | 'not verified' | 'passed';

/** Runs every third kind of change, from number `first` on, busy and then idle. With SHOAL_LAB_ALL=1, every kind. */
export async function tryChanges(t: Test, subject: Subject, first: number): Promise<void> {
  const own = cases.filter((_, index) => process.env['SHOAL_LAB_ALL'] === '1' || index % 3 === first);
  const scene = await createScene(t, subject);
  t.equal((await scene.apply({})).code, 0);
  const first200 = scene.startClients();
  await moreRequests(scene, 400).finally(() => first200.stop());
  for (const one of own)
    await t.test(`busy: ${one.name}`, (t) => tryChange(t, scene, one, subject.name, true));
  const isIdle = async () =>
    (await scene.cluster.ask<ServiceSummary>('service', 'show', 'lb')).traffic.requests === 0;
  await scene.cluster.lab.waitFor(isIdle, {
    what: 'a minute without requests',
    timeoutMs: 180_000,
    intervalMs: 3000,
  });
  for (const one of own)
    await t.test(`idle: ${one.name}`, (t) => tryChange(t, scene, one, subject.name, false));
}

async function tryChange(t: Test, scene: Scene, one: Case, subject: string, isBusy: boolean): Promise<void> {
  const clients = isBusy ? scene.startClients() : undefined;
  const scanner = isBusy && one.clients?.includes('scan') ? scene.startClients('scanner') : undefined;
  if (isBusy) await moreRequests(scene, 200);
  const begun = performance.now();
  const applied = await scene.apply(
    { text: `${one.name} ${isBusy}`, ...one },
    { flags: ['--detach', ...(one.flags ?? [])] },
  );
  const { revision } = await scene.rollout();
  t.equal(applied.code, 0, applied.stderr);
  const left = one.clients?.includes('leave') ? await clients?.stop() : undefined;
  const isFused = (await scene.ended()).status === 'succeeded' && one.rules?.[0]?.fused;
  if (isFused) await scene.fuse('touch');
  const rollout = await scene.ended(revision, isBusy ? 'watch' : undefined);
  const seconds = (performance.now() - begun) / 1000;
  await scene.ended();
  const { standardFailures = 0, slowAnswers = 0, requests = 0 } = left ?? (await clients?.stop()) ?? {};
  await scanner?.stop();
  const [verdict, evidence] = verdictOf(rollout);
  const hurt = one.flags ? 'accepted' : `${standardFailures + slowAnswers} of ${requests} hurt`;
  t.comment(
    `${subject}, ${isBusy ? 'busy' : 'idle'}, ${one.name}: ${verdict}, ${seconds.toFixed(0)} s, ${hurt}; ${evidence}`,
  );
  t.ok(allowed(one, isBusy).includes(verdict), verdict);
  if (one.shows === 'get' || (one.shows === undefined && !one.flags))
    t.equal(standardFailures, 0, 'no client is hurt');
  if (isFused) await scene.fuse('rm -f');
  const isLeft = verdict !== 'refused' && verdict !== 'restored' && (one.shows || one.flags);
  if (isLeft) t.equal((await scene.apply({}, { rollout: { gate: { observe: '0s' } } })).code, 0);
}

function allowed({ shows, clients }: Case, isBusy: boolean): readonly Verdict[] {
  if (shows === 'get') return ['refused'];
  if (shows === 'traffic') return isBusy ? ['refused', 'restored'] : ['not verified'];
  if (clients?.includes('leave')) return ['passed', 'not verified'];
  return [isBusy ? 'passed' : 'not verified'];
}

function verdictOf({ nodes, watch }: RolloutView): readonly [Verdict, evidence: string] {
  const failure = nodes.find((node) => node.failure !== null)?.failure;
  if (failure) return ['refused', `${failure.step}: ${failure.message}`];
  if (watch?.status === 'restored' || watch?.status === 'alerted') return [watch.status, watch.text];
  const evidence = nodes.flatMap((node) => node.evidence ?? []);
  const missing = evidence.find(({ verified }) => !verified);
  return missing || evidence.length === 0
    ? ['not verified', missing?.text ?? '']
    : ['passed', evidence[0]?.text ?? ''];
}
