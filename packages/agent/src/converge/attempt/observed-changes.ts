import type { Manifest } from '@shoal/common';
import type { ObservedService } from '../../observe/model/observed-service.js';
import type { ConvergeListener } from '../context/listener.js';
import type { RenderedService } from '../model/rendered.js';
import type { ConvergeState } from '../model/state.js';
import type { StateFile } from '../model/state-file.js';

/** Where logs and metrics of the services in force are. */
export function observedServices({ services, manifest }: ConvergeState): readonly ObservedService[] {
  return services.map(({ name, logs, metrics, process: { unit, container } }) => ({
    service: name,
    logs,
    metrics,
    ...logPolicyOf(name, manifest),
    ...(container !== undefined && unit !== undefined && { containerUnit: unit }),
  }));
}

function logPolicyOf(service: string, manifest: Manifest | null): Pick<ObservedService, 'logPolicy'> {
  const logPolicy = manifest?.services.find(({ name }) => name === service)?.logPolicy;
  return logPolicy === undefined ? {} : { logPolicy };
}

/**
 * Logs are read for the services in force. This adds those that an attempt has changed, so that the requests of
 * new services and of new log sources are counted before they are in force.
 */
export class ObservedChanges {
  readonly #state: Pick<StateFile, 'current'>;
  readonly #listener: Pick<ConvergeListener, 'observedChanged'>;
  readonly #manifest: Manifest;
  readonly #changed = new Map<string, ObservedService>();

  /** `manifest`: the one that the attempt applies. */
  constructor(
    state: Pick<StateFile, 'current'>,
    listener: Pick<ConvergeListener, 'observedChanged'>,
    manifest: Manifest,
  ) {
    this.#manifest = manifest;
    this.#state = state;
    this.#listener = listener;
  }

  /** Reads the changed service's logs from now on, until the attempt has ended. */
  follow({ name, logs, metrics }: Pick<RenderedService, 'name' | 'logs' | 'metrics'>): void {
    const inForce = observedServices(this.#state.current);
    const known = inForce.find(({ service }) => service === name);
    if (JSON.stringify(known?.logs) === JSON.stringify(logs)) return;
    this.#changed.set(name, { service: name, logs, metrics, ...logPolicyOf(name, this.#manifest) });
    const others = inForce.filter(({ service }) => !this.#changed.has(service));
    this.#listener.observedChanged([...others, ...this.#changed.values()]);
  }
}
