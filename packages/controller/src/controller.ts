import { createLogger, ShutdownStack, version } from '@shoal/common';
import { soleLeadership } from './base/roster/leadership.js';
import type { Roster } from './base/roster/roster.js';
import { type ControllerConfig, readControllerConfig } from './config.js';
import type { ControllerOptions } from './controller-options.js';
import { type RunningLeader, startLeader } from './leader.js';
import {
  openDataDirectory,
  openEmbeddedStore,
  openProcessModules,
  type StartContext,
} from './process-modules.js';

export type { ControllerOptions };

/** A running controller. `parts` throws unless it leads. */
export interface RunningController extends RunningLeader {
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

async function startSoleController(context: StartContext, stops: ShutdownStack): Promise<RunningController> {
  const stored = await openEmbeddedStore(context, stops);
  const modules = await openProcessModules({ ...context, ...stored }, stops);
  const leading = await startLeader(modules, soleLeadership(stored.store), stops);
  return {
    ...leading,
    config: context.config,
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
    const context = { config, options, logger, now };
    await openDataDirectory(context, stops);
    const etcd = config.store?.etcd;
    const running =
      etcd === undefined
        ? await startSoleController(context, stops)
        : await (await import('./etcd-controller.js')).startEtcdController(context, etcd, stops);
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
