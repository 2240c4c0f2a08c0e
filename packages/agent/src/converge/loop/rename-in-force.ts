import type { Logger, Renames } from '@shoal/common';
import type { ObservedChanges } from '../attempt/observed-changes.js';
import type { HostAccess } from '../context/host-access.js';
import type { Drains } from '../drain/drains.js';
import { renamedState } from '../model/renames.js';
import type { CallProxies } from '../proxy/call-proxies.js';
import type { ServiceWatcher } from '../watcher/service-watcher.js';
import { Reservations } from '../workers/reservations.js';
import type { Workers } from '../workers/workers.js';

interface Deps {
  readonly host: Pick<HostAccess, 'state'>;
  readonly workers: Workers;
  readonly watcher: Pick<ServiceWatcher, 'rename'>;
  readonly calls: Pick<CallProxies, 'rename'>;
  readonly drains: Pick<Drains, 'stop'>;
  readonly observed: Pick<ObservedChanges, 'ended'>;
  readonly logger: Logger;
}

/**
 * Gives running services their new names, with one write of the state. The rest of the offer is then an ordinary change of
 * them, instead of a removal and an installation.
 */
export function renameInForce(renames: Renames, deps: Deps): Promise<void> {
  const { host, workers, watcher, calls, drains, observed, logger } = deps;
  const names = [...renames].flat();
  const reservations = new Reservations(workers, undefined);
  const rename = async (): Promise<void> => {
    const err = await host.state.remember((state) => renamedState(state, renames));
    if (err !== undefined) logger.warn({ err }, 'the new names of services could not be saved');
    const { services, stopped = [] } = host.state.current;
    const watching = [...renames].map(([former, name]) => {
      logger.info({ service: name, former }, 'service renamed');
      calls.rename(former, name);
      const service = services.find((one) => one.name === name);
      return service && watcher.rename(former, service);
    });
    drains.stop(stopped);
    observed.ended(names);
    await Promise.all(watching);
  };
  return reservations.hold(
    names,
    () => false,
    () => reservations.withFiles(names, 'change', rename),
  );
}
