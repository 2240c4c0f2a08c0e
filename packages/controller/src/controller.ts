import { createLogger, Parts, version } from '@shoal/common';
import { type ControllerConfig, readControllerConfig } from './config.js';
import type { ControllerOptions } from './controller-options.js';
import { openDataDirectory, openEmbeddedStore, openFoundation } from './foundation.js';
import { type Leading, lead } from './lead.js';

export type { ControllerOptions };

/** A running controller. */
export interface RunningController extends Leading {
  readonly config: ControllerConfig;
  /** Stops gracefully: first the servers, then the state. Safe to call twice. */
  stop(): Promise<void>;
}

/**
 * Starts a controller. The first start creates the cluster's identity.
 *
 * @throws ShoalError `invalid_input` (configuration), `failed_precondition` (data directory in use, address
 * in use, data of another cluster), `resource_exhausted` (disk full); nothing is left running then
 */
export async function startController(options: ControllerOptions = {}): Promise<RunningController> {
  const config = await readControllerConfig(options);
  const logger = options.logger ?? createLogger({ name: 'controller', level: config.log.level });
  const now = options.now ?? Date.now;
  const stops = new Parts(logger);
  try {
    const setup = { config, options, logger, now };
    await openDataDirectory(setup, stops);
    const stored = await openEmbeddedStore(setup, stops);
    const foundation = await openFoundation({ ...setup, ...stored }, stops);
    const running = await lead(foundation, { term: 0, store: stored.store, isHeld: () => true }, stops);
    const { addresses, firstRunUrl } = running;
    const { id: clusterId, name: clusterName } = foundation.cluster;
    logger.info(
      {
        version,
        clusterId,
        clusterName,
        ...addresses,
        ...(firstRunUrl === undefined ? {} : { firstRunUrl }),
      },
      'controller started',
    );
    return { ...running, config, stop: () => stops.stop() };
  } catch (error) {
    await stops.stop();
    throw error;
  }
}
