import { coded } from '@shoal/common';
import t from 'tap';
import type { ResolvedScope } from '../../base/callers/resolved-scope.js';
import { policyOf } from '../../fleet/rollout/policy.js';
import { beginRollout } from '../../fleet/rollout/state.js';
import { Releases, type ReleasesDeps } from './releases.js';

t.test("a failed release only quotes the rollback errors in the caller's scope", async (t) => {
  const cause = coded(
    'rollback-failed',
    { service: 'pay', step: 'conf', detail: 'private' },
    { message: 'broken' },
  );
  const failure = { service: 'web', step: 'conf', output: '', undone: false, ...cause };
  const nodes = [{ node: 'a', batch: 1, status: 'failed', failure }];
  const newest = {
    ...beginRollout({ revision: 2, from: 1, at: 0, policy: policyOf() }),
    status: 'failed',
    nodes,
  };
  const releases = new Releases({
    rollouts: { current: [newest] },
  } as unknown as ReleasesDeps);
  const messageFor = async (scope?: ResolvedScope) => (await releases.current(scope))[0]?.failure?.message;
  t.equal(await messageFor(), 'broken. Rollback failed: pay/conf: private');
  t.equal(
    await messageFor({
      has: (_node: string, service: string) => service === 'web',
    } as unknown as ResolvedScope),
    'broken. Rollback failed: pay/conf: The details are outside your scope',
  );
});
