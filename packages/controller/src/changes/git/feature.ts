import type { GitOperations } from '@shoal/common';
import type { RefusalDeps } from '../../records/audit/record-refusal.js';
import { feature } from '../../records/feature/feature.js';
import type { Rows } from '../../records/feature/rows.js';
import { Follower } from './follower.js';
import { GitSource, type GitSourceDeps } from './git-source.js';
import { withoutLogin } from './remote.js';
import { gitSourceKey } from './source.js';
import { alertCodes, gitConditions } from './view.js';
import { addGitWebhookRoute } from './webhook-route.js';

export interface OperationDeps {
  readonly gitSource: Pick<GitSource, Exclude<keyof GitSource, 'deliver' | 'advise'>>;
}

const audit = { input: (input: object) => input };

const operations: Rows<GitOperations, OperationDeps> = {
  'git.follow': {
    summary: 'Follow a Git branch, or change how it is followed',
    role: 'admin',
    http: { method: 'POST', path: '/git/follow' },
    audit: {
      input: ({ url, token, ca, signers, hostKey = '', ...others }) => ({
        ...others,
        ...(url !== undefined && { url: withoutLogin(url) }),
        // Anything else may be a private key.
        ...(/^SHA256:[\w+/]{43}$/.test(hostKey) && { hostKey }),
        ...(token !== undefined && { hasToken: token !== '' }),
        ...(ca !== undefined && { hasCa: ca !== '' }),
        ...(signers !== undefined && { requiresSignature: signers !== '' }),
      }),
    },
    run: (input, { parts, signal }) => parts.gitSource.follow(input, signal),
  },
  'git.scan': {
    summary: 'Show the host keys that the SSH server of a repository presents',
    role: 'admin',
    http: { method: 'POST', path: '/git/scan' },
    run: async ({ url }, { parts, signal }) => ({ keys: await parts.gitSource.scan(url, signal) }),
  },
  'git.get': {
    summary: 'Show the followed branch, the applied commit, and any commit that is waiting',
    role: 'viewer',
    scope: 'open',
    http: { method: 'GET', path: '/git' },
    run: async (_input, { parts, actor }) => ({
      source: (await parts.gitSource.view(actor.scope !== undefined)) ?? null,
    }),
  },
  'git.sync': {
    summary: 'Fetch the branch now',
    role: 'operator',
    http: { method: 'POST', path: '/git/sync' },
    audit,
    run: (_input, { parts }) => parts.gitSource.sync(),
  },
  'git.approve': {
    summary: 'Approve a waiting commit, so that it is applied',
    role: 'operator',
    http: { method: 'POST', path: '/git/approve' },
    audit,
    run: ({ commit }, { parts }) => parts.gitSource.approve(commit),
  },
  'git.retry': {
    summary: 'Apply the newest commit again',
    role: 'operator',
    http: { method: 'POST', path: '/git/retry' },
    audit,
    run: (input, { parts }) => parts.gitSource.retry(input),
  },
  'git.pause': {
    summary: 'Apply no commits until following is resumed',
    role: 'operator',
    http: { method: 'POST', path: '/git/pause' },
    audit,
    run: (_input, { parts, actor }) => parts.gitSource.pause(actor),
  },
  'git.resume': {
    summary: 'Follow the branch again after a pause',
    role: 'operator',
    http: { method: 'POST', path: '/git/resume' },
    audit,
    run: (input, { parts }) => parts.gitSource.resume(input),
  },
  'git.patch': {
    summary: 'Return the changes that were made outside Git as a patch for the repository',
    role: 'operator',
    http: { method: 'GET', path: '/git/patch' },
    run: (_input, { parts }) => parts.gitSource.patch(),
  },
  'git.create-webhook': {
    summary: "Create the webhook's secret; it is returned only once",
    role: 'admin',
    http: { method: 'POST', path: '/git/webhook-secret' },
    audit,
    run: (_input, { parts }) => parts.gitSource.createWebhook(),
  },
  'git.unfollow': {
    summary: 'Stop following the branch, and delete the credentials for the repository',
    role: 'admin',
    http: { method: 'POST', path: '/git/unfollow' },
    audit,
    run: (_input, { parts }) => parts.gitSource.unfollow(),
  },
};

/** The cluster follows a branch of a Git repository. */
export const git = feature({
  name: 'Git source',
  alertCodes,
  storeKeys: [gitSourceKey],
  operations,
  open(deps: GitSourceDeps & RefusalDeps) {
    const follower = new Follower(deps);
    const gitSource = new GitSource(deps, follower);
    const notices = async (isScoped: boolean) => (await gitSource.view(isScoped))?.notices ?? [];
    return {
      parts: { gitSource },
      serving: follower,
      routes: (app) => addGitWebhookRoute(app, gitSource, deps),
      notices: () => notices(false),
      scopedNotices: () => notices(true),
      async conditions() {
        const view = await gitSource.view();
        return view === undefined ? [] : gitConditions(view);
      },
    };
  },
});
