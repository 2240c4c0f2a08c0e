import type { GitSourceView } from '@shoal/common';
import type { AllOperationDeps } from '../../features.js';

const commit = { id: '1'.repeat(40), author: 'Ann', subject: 'Begin' };
const hostKey = { type: 'ssh-ed25519', fingerprint: 'SHA256:a' };
const source: GitSourceView = {
  ...{
    url: 'git@git.example:ops/cluster.git',
    branch: 'main',
    folder: '',
    environment: '',
    intervalMs: 60_000,
  },
  ...{ role: 'operator', deployKey: 'ssh-ed25519 AAAA', hostKey },
  ...{ hasToken: false, hasWebhook: false, requiresSignature: false },
  ...{ fetchedAt: 1, problem: null, paused: null, notices: [] },
  ...{ running: { commit, revision: 1 }, rollingOut: null, waiting: null },
};
const view = async () => source;

/** A Git source with fixed responses. */
export const fakeGitSource: AllOperationDeps['gitSource'] = {
  ...{ view, follow: view, sync: view, approve: view, retry: view, pause: view, resume: view },
  scan: async () => [hostKey],
  patch: async () => ({ commit, patch: '', missing: [] }),
  createWebhook: async () => ({ url: 'https://shoal.example/api/v1/git/webhook', secret: 'new' }),
  unfollow: async () => ({ url: source.url }),
};
