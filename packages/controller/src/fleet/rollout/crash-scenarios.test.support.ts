import type { Scenario } from './simulated-cluster.test.support.js';

const six = Array.from({ length: 6 }, () => 'converges' as const);
const fifth = [...six.slice(0, 4), 'fails', 'converges'] as const;

/** The rollouts during which the controller is killed. */
export const scenarios: readonly Scenario[] = [
  { name: 'one-by-one', policy: {}, nodes: six.slice(0, 4), ends: 'succeeded' },
  {
    name: 'one-by-one, the third fails',
    policy: {},
    nodes: [...six.slice(0, 2), 'fails', 'converges'],
    ends: 'failed',
  },
  { name: 'batches', policy: { strategy: 'batches', batch: 2 }, nodes: six, ends: 'succeeded' },
  {
    name: 'batches, one fails in the last',
    policy: { strategy: 'batches', batch: 2 },
    nodes: fifth,
    ends: 'failed',
  },
  {
    name: 'batches, bound below the batch, one fails',
    policy: { strategy: 'batches', batch: 3, maxUnavailable: 2 },
    nodes: fifth,
    ends: 'failed',
  },
  {
    name: 'batches, stop',
    policy: { strategy: 'batches', batch: 2, onFailure: 'stop' },
    nodes: fifth,
    ends: 'failed',
    undone: false,
  },
  {
    name: 'batches, stop, then undone by an operator',
    policy: { strategy: 'batches', batch: 2, onFailure: 'stop' },
    nodes: fifth,
    requests: [{ when: 'failed', what: 'abort' }],
    ends: 'failed',
  },
  { name: 'all at once', policy: { strategy: 'all-at-once' }, nodes: six, ends: 'succeeded' },
  { name: 'all at once, one fails', policy: { strategy: 'all-at-once' }, nodes: fifth, ends: 'failed' },
  {
    name: 'canary, promoted',
    policy: { strategy: 'canary', batch: 2 },
    nodes: six,
    requests: [{ when: 'awaiting-promotion', what: 'promote' }],
    ends: 'succeeded',
  },
  {
    name: 'canary, promoted by time, fails later',
    policy: { strategy: 'canary', batch: 2, canary: { promote: '5s' } },
    nodes: fifth,
    ends: 'failed',
  },
  {
    name: 'canary fails',
    policy: { strategy: 'canary' },
    nodes: ['fails', ...six.slice(0, 3)],
    ends: 'failed',
  },
  {
    name: 'canary, aborted',
    policy: { strategy: 'canary', canary: { nodes: 2 } },
    nodes: six,
    requests: [{ when: 'awaiting-promotion', what: 'abort' }],
    ends: 'aborted',
  },
  {
    name: 'paused, resumed, aborted',
    policy: { strategy: 'batches', batch: 2 },
    nodes: six,
    requests: [
      { when: 'running', what: 'pause' },
      { when: 'paused', what: 'resume' },
      { when: 'running', what: 'abort' },
    ],
    ends: 'aborted',
  },
  {
    name: 'aborted, nodes kept',
    policy: { strategy: 'batches', batch: 2 },
    nodes: six,
    requests: [{ when: 'running', what: 'abort', keep: true }],
    ends: 'aborted',
    undone: false,
  },
  {
    name: 'fails once, retried',
    policy: { strategy: 'batches', batch: 2 },
    nodes: [...six.slice(0, 3), 'fails-once', 'converges'],
    requests: [{ when: 'failed', what: 'retry' }],
    ends: 'succeeded',
  },
  {
    name: 'lies still until its deadline',
    policy: { strategy: 'batches', batch: 2 },
    nodes: [...six.slice(0, 3), 'lies-still'],
    ends: 'failed',
    // It doesn't respond to the undo either, until that deadline has passed.
    undone: false,
  },
  {
    name: 'one goes offline during its change and reconnects',
    policy: { strategy: 'batches', batch: 2 },
    nodes: [...six.slice(0, 2), 'vanishes', 'converges'],
    ends: 'succeeded',
  },
  {
    name: 'one is offline and comes back late',
    policy: {},
    nodes: ['converges', { gone: 40 }, 'converges'],
    ends: 'succeeded',
  },
  {
    name: 'one goes offline while all is undone',
    policy: { strategy: 'batches', batch: 2 },
    nodes: [...six.slice(0, 2), { gone: 25 }, 'fails', 'converges'],
    ends: 'failed',
  },
];
