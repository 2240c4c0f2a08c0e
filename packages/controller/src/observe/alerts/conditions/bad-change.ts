import { restoreCommand } from '../../../fleet/rollout/requests.js';
import type { RolloutState } from '../../../fleet/rollout/state.js';
import { alertMs } from '../../watch/after-end.js';
import type { MeasuredCondition } from '../alert-codes.js';

/** Services went bad after a rollout, and the watch has left the decision to a person. */
export function badChange(rollout: RolloutState | undefined, now: number): MeasuredCondition[] {
  if (rollout?.watch?.status !== 'alerted' || now >= rollout.watch.until + alertMs) return [];
  const { revision, from, watch } = rollout;
  return [
    {
      code: 'change-bad',
      subject: { kind: 'service', name: watch.service },
      text: `${watch.service} answers worse ${watch.isCauseUnclear ? 'than before' : `after revision ${revision}`}`,
      details: watch.text,
      nodes: [],
      ...(!watch.isCauseUnclear && { undo: from }),
      undoCommand: restoreCommand(rollout, from),
    },
  ];
}
