import { createLogger, ShoalError } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import { type Test, t } from 'tap';
import type { Leadership } from '../roster/leadership.js';
import { MemoryStore } from '../store/memory-store.js';
import { Election } from './election.js';
import type { Candidate, ElectionKeys, ElectionState, MemberRecord } from './election-keys.js';

function record(name: string): MemberRecord {
  return {
    ...{ name, id: name, host: name, version: '1.0.0', grpc: [], gossip: [], url: '' },
    ...{ startedAt: 0, clockOffsetMs: 0, settings: {} },
  };
}

/** Starts c1 in an election where it wins term 10, with c2 as a follower. Resolves when c1 may act. */
async function startLeader(t: Test, ttlS: number) {
  const c1: Candidate = { ...record('c1'), alive: true, lease: 1, joined: 1 };
  const c2: Candidate = { ...record('c2'), alive: true, lease: 2, joined: 2 };
  let standing: ElectionState = { revision: 2, members: [c2], leader: undefined, entries: new Map() };
  const etcd = { isReachable: true, renewedAt: 0 };
  const electionKeys: Partial<ElectionKeys> = {
    grant: async () => c1.lease,
    async renew() {
      if (!etcd.isReachable) throw new ShoalError('etcd-unreachable', "etcd doesn't answer");
      etcd.renewedAt = performance.now();
      return true;
    },
    revoke: async () => undefined,
    read: async () => standing,
    async commit() {
      standing = { ...standing, revision: 10, members: [c1, c2], leader: { ...c1, term: 10 } };
    },
    watch: () => undefined,
    storeOf: async () => new MemoryStore(),
  };
  let opened: Leadership | undefined;
  const election = new Election({
    electionKeys: electionKeys as ElectionKeys,
    ttlS,
    self: record('c1'),
    checkCluster: async () => undefined,
    async lead(leadership) {
      opened = leadership;
    },
    logger: createLogger({ name: 'test', level: 'silent' }),
  });
  void election.run();
  t.teardown(() => election.stop());
  const leadership = await until('c1 leads', () => opened);
  await until('c1 may act', () => leadership.isHeld());
  return { election, leadership, etcd };
}

t.test('a leader without etcd stops acting half a second before its lease can end', async (t) => {
  const { leadership, etcd } = await startLeader(t, 1);
  etcd.isReachable = false;
  await until('half a second of the lease is left', () => performance.now() >= etcd.renewedAt + 500);
  t.equal(leadership.isHeld(), false);
});

t.test('a leader gives way to a reported one only without etcd, and only to a later term', async (t) => {
  const { election, leadership, etcd } = await startLeader(t, 600);
  const afterReport = (term: number) => {
    election.heardOf({ name: 'c2', term });
    return [election.leader()?.name, leadership.isHeld()];
  };
  t.same(afterReport(11), ['c1', true], 'while etcd answers, it decides');
  etcd.isReachable = false;
  await until('c1 misses etcd', () => election.storeProblem());
  t.same(afterReport(9), ['c1', true], 'an earlier term');
  t.same(afterReport(10), ['c1', true], 'the same term');
  t.same(afterReport(11), ['c2', false]);
});
