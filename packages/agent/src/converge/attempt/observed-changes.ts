import { type Manifest, originalNameIn } from '@shoal/common';
import type { ObservedService } from '../../observe/model/observed-service.js';
import type { ConvergeListener } from '../context/listener.js';
import type { RenderedService } from '../model/rendered.js';
import { isSandboxed } from '../model/sandbox-advice.js';
import type { ConvergeState } from '../model/state.js';
import type { StateFile } from '../model/state-file.js';

/** Where logs and metrics of the services in force are. */
export function observedServices({ services, manifest }: ConvergeState): readonly ObservedService[] {
  return services.map(({ name, logs, metrics, process: { unit, container } }) => ({
    service: name,
    logs,
    metrics,
    ...fromManifest(name, manifest),
    ...(container !== undefined && unit !== undefined && { containerUnit: unit }),
  }));
}

function fromManifest(
  service: string,
  manifest: Manifest | null,
): Pick<ObservedService, 'logPolicy' | 'isSandboxed' | 'originalName'> {
  const entry = manifest?.services.find(({ name }) => name === service) ?? {
    name: service,
    logPolicy: undefined,
  };
  const [{ logPolicy }, originalName] = [entry, originalNameIn(entry)];
  return {
    ...(originalName !== service && { originalName }),
    ...(logPolicy && { logPolicy }),
    ...(isSandboxed(service, manifest) && { isSandboxed: true }),
  };
}

/**
 * Logs are read for the services in force. This adds those that an attempt has changed, so that the requests of
 * new services and of new log sources are counted before they are in force.
 */
export class ObservedChanges {
  readonly #state: Pick<StateFile, 'current'>;
  readonly #listener: Pick<ConvergeListener, 'observedChanged'>;
  readonly #changed = new Map<string, ObservedService>();

  constructor(state: Pick<StateFile, 'current'>, listener: Pick<ConvergeListener, 'observedChanged'>) {
    this.#state = state;
    this.#listener = listener;
  }

  /** Reads the changed service's logs from now on. `manifest`: the one that its attempt applies. */
  follow(
    { name, logs, metrics }: Pick<RenderedService, 'name' | 'logs' | 'metrics'>,
    manifest: Manifest,
  ): void {
    const known = this.#state.current.services.find((one) => one.name === name);
    if (JSON.stringify(known?.logs) === JSON.stringify(logs)) return;
    this.#changed.set(name, { service: name, logs, metrics, ...fromManifest(name, manifest) });
    this.#publish();
  }

  /** The attempt of these services has ended. */
  ended(services: readonly string[]): void {
    for (const name of services) this.#changed.delete(name);
    this.#publish();
  }

  #publish(): void {
    const others = observedServices(this.#state.current).filter(({ service }) => !this.#changed.has(service));
    this.#listener.observedChanged([...others, ...this.#changed.values()]);
  }
}
