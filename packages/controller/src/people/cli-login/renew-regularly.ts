import type { Lifecycle, Logger } from '@shoal/common';
import type { Roster } from '../../base/roster/roster.js';
import type { AdminCredentialsKeeper } from './admin-credentials.js';

const everyMs = 3_600_000;

/** Keeps the administrator's credentials valid, and their list of controllers complete. */
export function renewRegularly(
  credentials: AdminCredentialsKeeper,
  roster: Roster | undefined,
  logger: Logger,
): Lifecycle {
  let timer: NodeJS.Timeout | undefined;
  let unsubscribe: (() => void) | undefined;
  let keeping: Promise<unknown> | undefined;
  const keep = (): void => {
    if (roster?.isLeading() === false || roster?.storeProblem() !== undefined) return;
    keeping = credentials
      .keep()
      .catch((error: unknown) => logger.error({ err: error }, 'admin credentials not renewed'));
  };
  return {
    start() {
      timer = setInterval(keep, everyMs);
      unsubscribe = roster?.onChange(keep);
    },
    async stop() {
      unsubscribe?.();
      clearInterval(timer);
      await keeping;
    },
  };
}
