import { createLogger, ShutdownStack, version } from '@shoal/common';
import { soleLeadership } from './base/roster/leadership.js';
import type { Roster } from './base/roster/roster.js';
import { type ControllerConfig, readControllerConfig } from './config.js';
import type { ControllerOptions } from './controller-options.js';
import { openDataDirectory, openEmbeddedStore, openFoundation, type Setup } from './foundation.js';
import { type Leading, lead } from './lead.js';

export type { ControllerOptions };

/** A running controller. `parts` throws unless it leads. */
export interface RunningController extends Leading {
  readonly config: ControllerConfig;
  readonly cluster: { readonly id: string; readonly name: string };
  readonly isLeading: boolean;
  /** Absent with the embedded store. */
  readonly roster?: Roster;
  /** On etcd: resolves when it is stopped, and rejects when it stops by itself, for example after its removal. */
  readonly ended?: Promise<void>;
  /** Stops gracefully: first the servers, then the state. Safe to call twice. */
  stop(): Promise<void>;
}

async function startSoleController(setup: Setup, stops: ShutdownStack): Promise<RunningController> {
  const stored = await openEmbeddedStore(setup, stops);
  const foundation = await openFoundation({ ...setup, ...stored }, stops);
  const leading = await lead(foundation, soleLeadership(stored.store), stops);
  return {
    ...leading,
    config: setup.config,
    cluster: stored.cluster,
    isLeading: true,
    stop: () => stops.stop(),
  };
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
  const stops = new ShutdownStack(logger);
  try {
    const setup = { config, options, logger, now };
    await openDataDirectory(setup, stops);
    const etcd = config.store?.etcd;
    const running =
      etcd === undefined
        ? await startSoleController(setup, stops)
        : await (await import('./shared-controller.js')).startSharedController(setup, etcd, stops);
    const { addresses, firstRunUrl } = running;
    const { id: clusterId, name: clusterName } = running.cluster;
    logger.info(
      {
        version,
        clusterId,
        clusterName,
        leader: running.roster?.leader()?.name,
        ...addresses,
        ...(firstRunUrl === undefined ? {} : { firstRunUrl }),
      },
      'controller started',
    );
    return running;
  } catch (error) {
    await stops.stop();
    throw error;
  }
}
