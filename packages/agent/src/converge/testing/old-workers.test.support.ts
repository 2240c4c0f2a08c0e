import { untilOldWorkersStop } from '@shoal/common/testing/old-workers';
import { type Probe, probeHealth } from '../context/health.js';

/** A health check that also waits for nginx's old worker. The blueprints' `healthyFor` does that, but tests shorten it. */
export const probeAfterReload: Probe = async (health) => {
  const result = await probeHealth(health);
  if (result.healthy) await untilOldWorkersStop();
  return result;
};
