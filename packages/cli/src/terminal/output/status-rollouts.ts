import {
  listed,
  type Notice,
  nodesDone,
  type RolloutView,
  rolloutState,
  type StatusView,
} from '@shoal/common';
import { printable } from './text.js';

/** `running 7, latest 8`. The running revision's text can have earlier changes that haven't arrived. */
export function revisionText({ revision: { running, latest }, rollouts = [] }: StatusView): string {
  const open = new Set(
    rollouts.flatMap(({ revision, services = [] }) => (revision < running ? services : [])),
  );
  const except = open.size === 0 ? '' : ` (except ${listed([...open], 3)})`;
  return `running ${running || '-'}${except}, latest ${latest || '-'}`;
}

/** The lines of `shoal status` for all unfinished rollouts, or else the last one. */
export function rolloutLines({ rollout, rollouts = [], causes = [] }: StatusView): string[] {
  const isListed = rollout === null || rollouts.some(({ revision }) => revision === rollout.revision);
  return [...rollouts, ...(isListed ? [] : [rollout])].flatMap((one) => {
    const { revision, undone, message, watch } = one;
    // Unless it was rolled back, its message has the ways to continue.
    const isRepeated =
      undone && causes.some(({ subject }) => subject.kind === 'rollout' && subject.name === String(revision));
    const details = [isRepeated ? '' : message, watch?.status === 'watching' ? watch.text : ''];
    return [headline(one), ...details.filter(Boolean).map((text) => `            ${printable(text)}`)];
  });
}

function headline(rollout: RolloutView): string {
  const { revision, services = [] } = rollout;
  const progress = rollout.queued ? '' : `, ${nodesDone(rollout)} nodes done`;
  const about = services.length === 0 ? '' : ` (${listed(services, 3)})`;
  return `rollout     revision ${revision}: ${rolloutState(rollout)}${progress}${about}`;
}

/** Whether another line of the status already reports this failed change. */
export function repeatsFailure({ code, isExplained }: Notice): boolean {
  return isExplained === true && ['rollout-failed', 'node-failed', 'revision-restored'].includes(code);
}
