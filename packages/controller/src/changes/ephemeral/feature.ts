import type { Logger } from '@shoal/common';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { Enrollment } from '../../people/enroll/enrollment.js';
import { feature } from '../../records/feature/feature.js';
import type { NodeChanges } from '../node-changes.js';
import type { AbsenceTracker } from '../placement/absence-tracker.js';
import { dueNodes } from './due-nodes.js';

interface EphemeralDeps {
  readonly nodes: Pick<Nodes, 'places' | 'record' | 'connection'>;
  readonly absences: Pick<AbsenceTracker, 'of'>;
  readonly nodeChanges: Pick<NodeChanges, 'forget'>;
  readonly enrollment: Pick<Enrollment, 'refusals'>;
  readonly isPaused: () => boolean;
  readonly logger: Logger;
}

const intervalMs = 5000;

async function forgetDue({ nodes, absences, nodeChanges, isPaused }: EphemeralDeps): Promise<void> {
  if (isPaused() || !nodes.places().some(({ isEphemeral }) => isEphemeral)) return;
  const watched = nodes.places().map(({ name, site }) => {
    const { isMissing, forMs } = absences.of(name);
    const forgetAfterMs = nodes.record(name)?.ephemeral?.forgetAfterMs;
    return {
      name,
      site,
      isConnected: nodes.connection(name) !== null,
      missingMs: isMissing ? forMs : 0,
      forgetAfterMs,
    };
  });
  for (const name of dueNodes(watched)) await nodeChanges.forget(name);
}

/** Forgets the nodes of autoscaling groups when their hosts are gone, and reports hosts that can't join. */
export const ephemeralNodes = feature({
  name: 'ephemeral nodes',
  open(deps: EphemeralDeps) {
    let timer: NodeJS.Timeout | undefined;
    let sweep: Promise<void> | undefined;
    const tick = (): void => {
      sweep ??= forgetDue(deps)
        .catch((err: unknown) => deps.logger.warn({ err }, 'ephemeral nodes not forgotten; trying again'))
        .finally(() => {
          sweep = undefined;
        });
    };
    const running = {
      start(): void {
        timer = setInterval(tick, intervalMs).unref();
      },
      async stop(): Promise<void> {
        clearInterval(timer);
        await sweep;
      },
    };
    return { parts: {}, running, notices: () => deps.enrollment.refusals.notices() };
  },
});
