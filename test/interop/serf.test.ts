import { spawnSync } from 'node:child_process';
import { needs } from '@shoal/common/testing/needs';
import { Gossip, type GossipOptions, type Member } from '@shoal/gossip';
import { type Test, test } from 'tap';
import { waitFor } from '../lab/machine/wait-for.js';
import type { MemberSnapshot } from './peer.js';
import { SerfAgent } from './serf-agent.js';

/*
 * A real serf agent checks Shoal's gossip. Serf knows nothing about Shoal, so its list of members shows
 * whether the protocol is correct. The scenarios run at the same time, each with its own addresses in
 * 127.10.9.0/24.
 */

/** Waits until `serf` lists `name` with this state. */
async function shows(serf: SerfAgent, name: string, state: MemberSnapshot['state']): Promise<MemberSnapshot> {
  const find = async (): Promise<MemberSnapshot | undefined> => {
    const snapshot = (await serf.view()).get(name);
    return snapshot?.state === state ? snapshot : undefined;
  };
  return waitFor(find, { what: `${serf.name} to show ${name} ${state}`, intervalMs: 100 });
}

async function startNode(t: Test, name: string, host: string, keys: readonly Uint8Array[]): Promise<Gossip> {
  const tags = { id: name, site: 'lyon', revision: '7' };
  const options: GossipOptions = { name, bind: { host, port: 9896 }, tags, profile: 'local', keys };
  const node = await Gossip.start(options);
  t.teardown(() => node.stop());
  return node;
}

async function sees(node: Gossip, name: string, state: Member['state']): Promise<Member> {
  const find = (): Member | undefined =>
    node.members().find((member) => member.name === name && member.state === state);
  return waitFor(find, { what: `${node.self.name} to see ${name} ${state}`, intervalMs: 100 });
}

interface Scenario {
  label: string;
  /** Offset of the addresses: hosts are 127.10.9.<first + n>. */
  first: number;
  key: Uint8Array | undefined;
  /** Which side joins the other. */
  serfDials: boolean;
  /** How serf ends, and the resulting state in the Shoal nodes. */
  end: 'leave' | 'kill';
  endsAs: Member['state'];
}

async function play(t: Test, scenario: Scenario): Promise<void> {
  const { label, first, key } = scenario;
  const host = (n: number): string => `127.10.9.${first + n}`;
  const keys = key ? [key] : [];
  const names = [1, 2, 3].map((n) => `${label}-${n}`);
  const [a, b, c] = await Promise.all([1, 2, 3].map((n) => startNode(t, `${label}-${n}`, host(n), keys)));
  if (!a || !b || !c) throw new Error('three nodes were started');
  await Promise.all([b.join([`${host(1)}:9896`]), c.join([`${host(1)}:9896`])]);

  const extra = scenario.serfDials ? [`-join=${host(1)}:9896`] : [];
  const options = { name: `${label}-serf`, host: host(0), tags: { kind: 'judge' }, key, extra };
  const serf = await SerfAgent.start(t, options);
  if (!scenario.serfDials)
    t.equal((await a.join([serf.address])).joined, 1, `${label}: the Shoal node joins serf`);

  const listed = await Promise.all(names.map((name) => shows(serf, name, 'alive')));
  for (const [i, member] of listed.entries()) {
    t.same(
      member.tags,
      { id: names[i], site: 'lyon', revision: '7' },
      `${label}: serf shows the tags of ${names[i]}`,
    );
    t.equal(member.address, `${host(i + 1)}:9896`);
  }
  for (const node of [a, b, c]) {
    const member = await sees(node, serf.name, 'alive');
    t.equal(member.tags['kind'], 'judge', `${label}: ${node.self.name} shows serf's tags`);
  }

  a.setTags({ id: `${label}-1`, site: 'lyon', revision: '8' });
  const revision = async (): Promise<boolean> =>
    (await serf.view()).get(`${label}-1`)?.tags['revision'] === '8';
  await waitFor(revision, { what: `${label}: serf to see the new revision` });
  await serf.setTags({ kind: 'changed' });
  const changed = (): boolean =>
    a.members().some((m) => m.name === serf.name && m.tags['kind'] === 'changed');
  await waitFor(changed, { what: `${label}: us to see serf's new tag` });

  await Promise.all([c.stop(), b.leave().then(() => b.stop())]);
  await Promise.all([shows(serf, `${label}-2`, 'left'), shows(serf, `${label}-3`, 'dead')]);
  const reportedFailure = (name: string): boolean =>
    serf.log.some((line) => line.includes(`EventMemberFailed: ${name} `));
  t.notOk(reportedFailure(`${label}-2`), `${label}: leaving was never seen as a failure`);
  t.ok(reportedFailure(`${label}-3`), `${label}: the crash was seen as a failure`);
  t.equal(
    (await shows(serf, `${label}-1`, 'alive')).tags['revision'],
    '8',
    `${label}: the third is still alive`,
  );
  await Promise.all([sees(a, `${label}-2`, 'left'), sees(a, `${label}-3`, 'dead')]);

  t.same(serf.complaints(), [], `${label}: serf logged no problems`);
  t.equal(a.stats().protocol.malformed, 0, `${label}: nor did Shoal`);
  t.equal(a.stats().traffic.packetsRefused, 0);
  await (scenario.end === 'leave' ? serf.leave() : serf.kill());
  await sees(a, serf.name, scenario.endsAs);
}

test('serf is installed', {
  skip: needs('serf'),
}, async (t) => {
  t.equal(spawnSync('serf', ['version']).status, 0);
});

test('a real serf agent and Shoal nodes form one cluster', {
  skip: needs('serf'),
  timeout: 100_000,
}, async (t) => {
  const key = Uint8Array.from({ length: 32 }, (_, i) => i * 7);
  await Promise.all([
    play(t, { label: 'plain', first: 10, key: undefined, serfDials: true, end: 'leave', endsAs: 'left' }),
    play(t, { label: 'aes256', first: 20, key, serfDials: false, end: 'kill', endsAs: 'dead' }),
  ]);
});
