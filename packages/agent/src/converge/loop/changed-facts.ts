import type { Logger, Manifest } from '@shoal/common';
import { isDisruptive } from '../attempt/disruptive-steps.js';
import type { NodeSupply } from '../certificates/node-supply.js';
import type { HostAccess } from '../context/host-access.js';
import type { ConvergeListener } from '../context/listener.js';
import { inPlace } from '../drain/guards.js';
import type { TemplateFacts } from '../model/facts.js';
import type { RenderedService } from '../model/rendered.js';
import { hasNewPrimary } from '../model/state.js';
import type { HostRendering } from '../render/host-rendering.js';
import { notifyingFiles } from '../steps/service-action.js';
import { RestartScheduler } from './restart-scheduler.js';

/** The effect of changed members or a changed lease. */
export interface FactsChange {
  /** Something has to be applied now. */
  readonly isDue: boolean;
  /** Services that would restart and have to wait for their turn. */
  readonly later: readonly string[];
  /** One service replaces an expired certificate. All others are `later`, so that their failure can't undo that. */
  readonly isRescue?: boolean;
  /** See `Rendering.changesInMs`. Absent if the manifest couldn't be rendered. */
  readonly changesInMs?: number;
}

export interface ChangedFactsOptions {
  readonly host: HostAccess;
  readonly rendering: HostRendering;
  readonly supply: Pick<NodeSupply, 'services'>;
  readonly facts: () => TemplateFacts;
  readonly logger: Logger;
  readonly listener: Pick<ConvergeListener, 'backendPorts'>;
}

/** Decides whether changed members or a changed lease require changes on this host. */
export class ChangedFacts {
  readonly #options: ChangedFactsOptions;
  readonly #scheduler = new RestartScheduler();

  constructor(options: ChangedFactsOptions) {
    this.#options = options;
  }

  /**
   * Renders the manifest in force again. If that fails, logs the error, and services keep running unchanged.
   */
  async effectOn(manifest: Manifest): Promise<FactsChange> {
    const { rendering, logger, listener } = this.#options;
    try {
      const { services, changesInMs, ports } = await rendering.render(manifest);
      listener.backendPorts(ports);
      return { ...(await this.#compare(services)), changesInMs };
    } catch (thrown) {
      logger.warn(
        { err: thrown },
        'templates failed for the changed members or lease; services keep running unchanged',
      );
      return { isDue: false, later: [] };
    }
  }

  async #compare(services: readonly RenderedService[]): Promise<FactsChange> {
    const { host, facts, supply } = this.#options;
    const inForce = new Set(host.state.current.services.map(({ digest }) => digest));
    const changed = services.filter(({ digest }) => !inForce.has(digest));
    const { node, members, membersFrozen = false } = facts();
    const asked = { node: node.name, members, membersFrozen, now: host.clock.elapsed() };
    const later: string[] = [];
    for (const service of changed) {
      const { name, process, drain = inPlace } = service;
      const future = { name, process, drain, files: notifyingFiles(service) };
      if (hasNewPrimary(service, host.state.current) || !(await isDisruptive(future, undefined, host)))
        continue;
      const ca = host.state.current.services.find((one) => one.name === name)?.supplied?.trust?.ca;
      const isCaRenewed = ca !== undefined && ca !== service.supplied?.trust?.ca;
      const isSlow = isCaRenewed && drain.handOver !== undefined && !supply.services.hasExpired();
      const definition = host.state.current.manifest?.services.find((one) => one.name === name);
      if (!this.#scheduler.mayRestartNow({ ...asked, service: name, definition, isSlow })) later.push(name);
    }
    this.#scheduler.keep(later);
    const rescued = changed.find(
      ({ name, supplied }) => !later.includes(name) && supply.services.replacesExpired(name, supplied),
    );
    if (rescued === undefined) return { isDue: changed.length > later.length, later };
    return {
      isDue: true,
      isRescue: true,
      later: services.filter((one) => one !== rescued).map(({ name }) => name),
    };
  }
}
