import type {
  DriftView,
  NodeView,
  RevisionStatus,
  RolloutNodeStatus,
  RolloutStatus,
  RolloutView,
} from '@shoal/common';
import { hasUndone, isUnstarted, notWorking, partly, startedNothing } from '@shoal/common/words';
import type { JSX } from 'preact';
import { drainingUnlessStopped } from '../data/lib/draining.js';
import { Icon, type IconName } from './icon.js';

/** The color of a state: how much attention it needs. */
export type Tone = 'good' | 'busy' | 'bad' | 'warn' | 'quiet';

/** How one state is shown. */
export interface Look {
  readonly tone: Tone;
  readonly icon: IconName;
  readonly word: string;
  readonly meaning: string;
}

/** Creates a Look. `meaning` is shown on hover. */
export const look = (tone: Tone, icon: IconName, word: string, meaning: string): Look => ({
  tone,
  icon,
  word,
  meaning,
});

const nodeLooks: Readonly<Record<NodeView['status'], Look>> = {
  ok: look('good', 'check', 'healthy', 'Connected, up to date and healthy'),
  converging: look('busy', 'sync', 'converging', 'A change is being applied'),
  failed: look('warn', 'cross', 'change failed', 'The last change failed on this node'),
  unhealthy: look('bad', 'alert', 'unhealthy', 'A service fails its health check or its requests'),
  behind: look('warn', 'behind', 'behind', 'Not up to date, and no change is in progress'),
  drifted: look('warn', 'alert', 'drifted', 'Something was changed on the host since the last rollout'),
  unreachable: look(
    'warn',
    'unlink',
    'unreachable',
    'Either the controller or the other nodes can’t reach it',
  ),
  down: look('bad', 'down', 'down', 'Neither the controller nor the other nodes can reach it'),
  new: look('quiet', 'plus', 'new', 'Joined; nothing has been applied yet'),
};

const driftLooks: Readonly<Record<DriftView['state'], Look>> = {
  left: look(
    'warn',
    'minus',
    'reported only',
    'The spec says to report drift of this service, not to repair it',
  ),
  repairing: look('busy', 'sync', 'repairing', 'A repair is in progress or will start soon'),
  failed: look(
    'bad',
    'cross',
    'repair failed',
    'The last repair failed and was rolled back; it will be retried',
  ),
  flapping: look('bad', 'alert', 'flapping', 'It drifted again after three repairs, so repairs have stopped'),
};

const revisionLooks: Readonly<Record<RevisionStatus, Look>> = {
  pending: look('quiet', 'behind', 'pending', 'Committed; the rollout hasn’t started'),
  'rolling-out': look('busy', 'sync', 'rolling out', 'The nodes are getting this revision'),
  active: look('good', 'check', 'active', 'The cluster runs this revision'),
  failed: look('bad', 'cross', 'failed', 'The rollout failed; the last good revision stays active'),
  aborted: look('warn', 'minus', 'aborted', 'An operator aborted the rollout'),
  superseded: look('quiet', 'minus', 'superseded', 'Replaced by a newer revision'),
};

const rolloutLooks: Readonly<Record<RolloutStatus, Look>> = {
  running: look('busy', 'sync', 'running', 'Nodes are getting the revision'),
  succeeded: look('good', 'check', 'succeeded', 'Every reachable node runs the revision'),
  paused: look('warn', 'pause', 'paused', 'Nodes in progress finish, no others start'),
  'awaiting-promotion': look('warn', 'behind', 'awaiting promotion', 'The canary has succeeded'),
  undoing: look('busy', 'sync', 'rolling back', 'The changes are being rolled back'),
  failed: look('bad', 'cross', 'failed', 'A node failed, or a deadline passed'),
  aborted: look('warn', 'minus', 'aborted', 'Stopped by an operator'),
  superseded: look('quiet', 'minus', 'superseded', 'Replaced by a newer revision before it was complete'),
};

const unstartedLook = look('warn', 'pause', 'not started', 'It is installed, but its services are stopped');

/** Marks the version that specs get if they name none. */
export const newestBlueprint: Look = look(
  'quiet',
  'check',
  'newest',
  'Used by specs that don’t name a version',
);

export const rolloutNodeLooks: Readonly<Record<RolloutNodeStatus, Look>> = {
  pending: look('quiet', 'behind', 'waiting', 'Waiting for its turn'),
  offered: look('busy', 'sync', 'in progress', 'The node is applying the revision'),
  succeeded: look('good', 'check', 'succeeded', 'Runs the revision and is healthy'),
  failed: look('bad', 'cross', 'failed', 'The revision failed on this node'),
  offline: look('warn', 'unlink', 'offline', 'Skipped until it reconnects'),
  untouched: look('quiet', 'minus', 'untouched', 'The rollout ended before its turn'),
  undoing: look('busy', 'sync', 'rolling back', 'Returning to its previous revision'),
  undone: look('quiet', 'check', 'rolled back', 'Runs its previous revision again'),
};

const unknown = (word: string): Look => look('quiet', 'dot', word, word);

export function nodeLook(status: string): Look {
  return nodeLooks[status as NodeView['status']] ?? unknown(status);
}

/** A state in a few words, with its meaning on hover. */
export function Badge({ shown }: { shown: Look }): JSX.Element {
  return (
    <span class={`badge tone-${shown.tone}`} title={shown.meaning}>
      <Icon name={shown.icon} class={shown.icon === 'sync' ? 'turning' : ''} />
      {shown.word}
    </span>
  );
}

export function NodeBadge({ status }: { status: NodeView['status'] }): JSX.Element {
  return <Badge shown={nodeLook(status)} />;
}

export function DriftBadge({ state }: { state: DriftView['state'] }): JSX.Element {
  return <Badge shown={driftLooks[state] ?? unknown(state)} />;
}

/** Shows drift on a node whose status is about something more severe. */
export function DriftMark({ node }: { node: NodeView }): JSX.Element | null {
  const { drifts, status } = node;
  if (drifts.length === 0 || status === 'drifted') return null;
  const steps = drifts.map(({ service, step }) => `${service}/${step}`).join(', ');
  return <Badge shown={look('warn', 'alert', 'drift', `Changed on the host: ${steps}`)} />;
}

/** Shows that a node is drained, by an operator or for a change. */
export function DrainMark({ node }: { node: NodeView }): JSX.Element | null {
  if (node.drainAsked.length > 0) {
    return <Badge shown={look('warn', 'down', 'draining', 'Requested by an operator, or for maintenance')} />;
  }
  const draining = drainingUnlessStopped(node);
  if (draining.length === 0) return null;
  const why = node.services.some(({ cutOff }) => cutOff) ? 'until it reaches its primary' : 'for a change';
  return <Badge shown={look('busy', 'down', 'draining', `Draining ${why}: ${draining.join(', ')}`)} />;
}

export function RevisionBadge({ status }: { status: RevisionStatus }): JSX.Element {
  return <Badge shown={revisionLooks[status] ?? unknown(status)} />;
}

/** A rollout's status, and whether its changes were rolled back. */
export function RolloutBadge({
  status,
  rollout,
}: {
  status: RolloutStatus;
  rollout?: RolloutView;
}): JSX.Element {
  if (rollout?.queued && status === 'running')
    return <Badge shown={look('quiet', 'behind', 'queued', 'Waiting for its turn')} />;
  if (rollout && startedNothing(rollout)) return <Badge shown={unstartedLook} />;
  const shown = rolloutLooks[status] ?? unknown(status);
  if (rollout === undefined || !hasUndone(rollout)) return <Badge shown={shown} />;
  const meaning = `${shown.meaning}; all reachable nodes run their previous revision again`;
  return (
    <Badge
      shown={{
        ...shown,
        word: `${shown.word}, ${partly(rollout)}rolled back${notWorking(rollout)}`,
        meaning,
      }}
    />
  );
}

const needsUpgradeLook = look(
  'warn',
  'behind',
  'needs upgrade',
  'Gets no changes until you run shoal upgrade',
);

export function RolloutNodeBadge({ node }: { node: RolloutView['nodes'][number] }): JSX.Element {
  if (node.needsUpgrade) return <Badge shown={needsUpgradeLook} />;
  if (isUnstarted(node)) return <Badge shown={unstartedLook} />;
  const shown = rolloutNodeLooks[node.status] ?? unknown(node.status);
  const prefix = node.status === 'undone' ? partly({ nodes: [node] }) : '';
  return <Badge shown={{ ...shown, word: prefix + shown.word }} />;
}

const serviceTones: Readonly<Record<string, readonly [Tone, IconName]>> = {
  healthy: ['good', 'check'],
  running: ['good', 'check'],
  active: ['good', 'check'],
  starting: ['busy', 'sync'],
  unhealthy: ['bad', 'alert'],
  failing: ['bad', 'cross'],
  failed: ['bad', 'cross'],
  stopped: ['warn', 'minus'],
  used: ['quiet', 'check'],
  expiring: ['warn', 'behind'],
  expired: ['quiet', 'behind'],
  suspended: ['warn', 'minus'],
  revoked: ['quiet', 'cross'],
  'in use': ['good', 'check'],
  unused: ['quiet', 'minus'],
  'new value pending': ['warn', 'behind'],
  draining: ['busy', 'down'],
};

interface WordProps {
  readonly word: string;
  readonly title?: string;
  /** The last known state of an offline node. */
  readonly stale?: boolean;
}

/** A state that the controller sends as a word: of a process, a health check, a token. */
export function WordBadge({ word, title, stale = false }: WordProps): JSX.Element {
  if (stale) return <Badge shown={look('quiet', 'behind', `was ${word}`, 'Last known state')} />;
  const [tone, icon] = serviceTones[word] ?? (['quiet', 'dot'] as const);
  return <Badge shown={look(tone, icon, word, title ?? word)} />;
}
