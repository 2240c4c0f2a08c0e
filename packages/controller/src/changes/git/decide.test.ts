import t from 'tap';
import type { Content } from './content.js';
import { type Candidate, decide, type Facts } from './decide.js';
import {
  beginProgress,
  type ClusterChanges,
  type Outcome,
  type Progress,
  withApproval,
  withAttempt,
  withClusterChanges,
  withSameContent,
} from './progress.js';

const quiet: ClusterChanges = { revisions: [], outcome: undefined, restored: undefined };
const failed: Outcome = { status: 'failed', text: 'It broke' };
const byHand = { ...quiet, revisions: [{ number: 7, author: 'ann', door: 'http' as const, createdAt: 70 }] };
const database = [{ service: 'db', hasData: true }];

function commit(id: string, services: Record<string, string>, rest = ''): Candidate & { content: Content } {
  const content = { hash: JSON.stringify([services, rest]), rest, services };
  return { commit: { id, author: 'Zoë', subject: id }, isRewritten: false, content };
}

function after(
  progress: Progress,
  candidate: ReturnType<typeof commit>,
  outcome: Outcome,
  before = good,
): Progress {
  const begun = withAttempt(progress, { ...candidate, revision: progress.seen + 1 }, before.content.services);
  return withClusterChanges(begun, { ...quiet, outcome });
}

/** The decision, or the reason to wait. */
function verdict(progress: Progress, candidate: Candidate, more: Partial<Facts> = {}): string {
  const decision = decide({
    progress,
    candidate,
    role: 'operator',
    rollingOut: undefined,
    removals: [],
    ...more,
  });
  return typeof decision === 'string' ? decision : decision.reason;
}

const good = commit('good', { web: '1', api: '1' });
const bad = commit('bad', { web: '2', api: '1' });
const next = commit('next', { web: '3', api: '1' });
const running = after(beginProgress(0, 0), good, { status: 'succeeded' });
const broken = after(running, bad, failed);

t.test('new content is planned and applied once, and the same content is only noted', async (t) => {
  t.equal(decide({ progress: running, candidate: next, role: 'operator', rollingOut: undefined }), 'plan');
  t.equal(verdict(running, next), 'apply');
  t.equal(verdict(running, good), 'nothing');
  t.equal(verdict(after(running, next, { status: 'running' }), next, { rollingOut: 2 }), 'nothing');
  const readme = commit('readme', good.content.services);
  t.equal(verdict(running, readme), 'note');
  t.equal(verdict(withSameContent(running, readme.commit), readme), 'nothing');
  t.equal(verdict({ ...running, isForced: true }, good), 'apply');
});

t.test('a failed change is held under any commit that still has it', async (t) => {
  t.equal(verdict(broken, bad), 'failed');
  t.equal(verdict(broken, commit('readme', bad.content.services)), 'failed');
  t.equal(verdict(broken, commit('other', { web: '2', api: '2' })), 'failed');
  t.equal(verdict(broken, commit('added', { web: '2', api: '1', db: '1' })), 'failed');
  t.equal(verdict(after(broken, next, failed), commit('revert of next', bad.content.services)), 'failed');
  const removal = after(running, commit('removal', { api: '1' }), failed);
  t.equal(verdict(removal, commit('other', { api: '2' })), 'failed');
});

t.test('a revert, a fix and a retry are applied after a failure', async (t) => {
  const revert = commit('revert', good.content.services);
  t.equal(verdict(broken, revert), 'apply');
  t.equal(verdict(broken, next), 'apply');
  t.equal(verdict(broken, commit('new secret', bad.content.services, 'other')), 'apply');
  t.equal(verdict(withApproval(broken, 'bad', 'failed'), bad), 'apply');
  t.equal(
    verdict(after(withApproval(broken, 'bad', 'failed'), bad, failed), bad),
    'failed',
    'a retry counts once',
  );
  const reverted = after(broken, revert, { status: 'succeeded' });
  t.equal(verdict(reverted, commit('once more', bad.content.services)), 'apply');
});

t.test(
  'a commit that is undone after its success counts as failed, with the failures before it',
  async (t) => {
    const undone = withClusterChanges(after(broken, next, { status: 'succeeded' }), {
      ...quiet,
      outcome: failed,
    });
    t.equal(verdict(undone, next), 'failed');
    t.equal(verdict(undone, commit('back', bad.content.services)), 'failed');
    t.equal(
      verdict(withClusterChanges(undone, quiet), next),
      'failed',
      'also when its rollout is no longer stored',
    );
  },
);

t.test('the record stays small through many failures, and keeps the commit that runs', async (t) => {
  let progress = running;
  for (let n = 0; n < 100; n += 1) progress = after(progress, commit(`c${n}`, { web: `v${n}` }), failed);
  t.equal(progress.attempts.length, 22);
  t.equal(progress.attempts[0]?.commit.id, 'good');
});

t.test('removals wait if the service has data, and all do in the first commit', async (t) => {
  const stateless = [{ service: 'web', hasData: false }];
  t.equal(verdict(running, next, { removals: database }), 'removal');
  t.equal(verdict(running, next, { removals: stateless }), 'apply');
  t.equal(verdict(beginProgress(4, 0), next, { removals: stateless }), 'removal');
  t.equal(verdict(withApproval(running, 'next', 'removal'), next, { removals: database }), 'apply');
});

t.test('an approval is for one commit and what was shown', async (t) => {
  const rewritten = { ...next, isRewritten: true };
  const approved = withApproval(running, 'next', 'force-push');
  t.equal(verdict(running, rewritten), 'force-push');
  t.equal(
    verdict(running, { ...commit('reworded', good.content.services), isRewritten: true }),
    'force-push',
  );
  t.equal(verdict(approved, rewritten), 'apply');
  t.equal(verdict(approved, rewritten, { removals: database }), 'removal');
  t.equal(verdict(approved, { ...bad, isRewritten: true }), 'force-push');
  t.equal(verdict(withApproval(running, 'next', 'failed'), next, { removals: database }), 'removal');
});

t.test("an approval isn't asked for twice", async (t) => {
  const facts = {
    role: 'viewer',
    removals: [{ service: 'api', hasData: true }],
    rollingOut: undefined,
  } as const;
  const removal = { ...commit('removal', { web: '2' }), isRewritten: true };
  t.match(decide({ ...facts, progress: running, candidate: removal }), {
    reason: 'removal',
    text: /force push.*removes.*api/,
  });
  t.equal(verdict(withApproval(running, 'removal', 'removal'), removal, facts), 'apply');
  t.equal(verdict(withApproval(running, 'next', 'busy'), next, { role: 'viewer', rollingOut: 2 }), 'apply');
  t.equal(verdict({ ...running, isForced: true }, good, { role: 'viewer' }), 'apply', 'for a new secret');
  const tried = after(running, removal, failed);
  t.equal(verdict(withApproval(tried, 'removal', 'failed'), removal, facts), 'apply', 'for a retry');

  const [fix, { removals }] = [commit('fix', { web: '3' }), facts];
  t.equal(verdict(tried, fix, { removals }), 'apply', 'for the same removal in a fix');
  t.equal(verdict(tried, fix, facts), 'review');
  t.equal(verdict(tried, commit('other nodes', { web: '3', api: '2' }), { removals }), 'removal');
  t.equal(verdict({ ...tried, isChanged: true }, fix, { removals }), 'removal');
  t.equal(verdict(after(running, removal, { ...failed, isAborted: true }), fix, { removals }), 'removal');
});

t.test("a viewer's commits wait for one approval", async (t) => {
  t.equal(verdict(running, next, { role: 'viewer' }), 'review');
  t.equal(verdict(withApproval(running, 'next', 'review'), next, { role: 'viewer' }), 'apply');
  t.equal(
    verdict(withApproval(running, 'next', 'removal'), next, { role: 'viewer', removals: database }),
    'apply',
  );
  t.equal(verdict(withApproval(running, 'next', 'failed'), next, { role: 'viewer' }), 'review');
});

t.test('a commit waits for a rollout, unless a person lets it replace that', async (t) => {
  t.equal(verdict(running, next, { rollingOut: 2 }), 'busy');
  t.equal(verdict(withApproval(running, 'next', 'busy'), next, { rollingOut: 2 }), 'apply');
});

t.test('a refused commit stays refused, and the next one is tried', async (t) => {
  const refused: Progress = {
    ...running,
    waiting: { commit: bad.commit, reason: 'refused', text: 'No such node' },
  };
  t.equal(verdict(refused, bad), 'refused');
  t.equal(verdict(refused, bad, { rollingOut: 2 }), 'refused');
  t.equal(verdict(refused, next), 'apply');
  t.equal(verdict(withApproval(refused, 'bad', 'failed'), bad), 'apply');
});

t.test('no permit helps an unsigned commit, and the running one needs no signature', async (t) => {
  const content = { reason: 'unsigned', text: '' } as const;
  t.equal(verdict(withApproval(running, 'next', 'unsigned'), { ...next, content }), 'unsigned');
  t.equal(verdict(running, { ...good, content }), 'nothing');
  t.equal(verdict({ ...running, isForced: true }, { ...good, content }), 'unsigned');
});

t.test("revisions of people and restored backups pause, and the controller's own don't", async (t) => {
  const paused = withClusterChanges(running, byHand);
  t.same(paused.paused, { cause: 'change', by: 'ann', at: 70, revision: 7 });
  t.equal(verdict(withApproval(paused, 'next', 'paused'), next), 'paused');
  const moved = withClusterChanges(running, {
    ...quiet,
    revisions: [{ number: 2, author: 'controller', door: 'controller', createdAt: 1 }],
  });
  t.match(moved, { paused: null, seen: 2, isChanged: false });
  const backup = { ...quiet, restored: { at: 5, by: 'root' } };
  const restored = withClusterChanges(running, backup);
  t.equal(restored.paused?.cause, 'restore');
  t.equal(withClusterChanges({ ...restored, paused: null }, backup).paused, null, 'only once');
});
