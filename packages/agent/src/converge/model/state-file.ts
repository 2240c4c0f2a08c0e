import { jsonObject, readIfExists, redactTexts, SerialQueue, ShoalError } from '@shoal/common';
import { writeMirrored } from '../../host/mirrored-file.js';
import { type Encryption, noEncryption } from './encryption.js';
import type { ConvergeState, ServiceInForce } from './state.js';

const nothing: ConvergeState = {
  format: 1,
  running: null,
  failed: null,
  manifest: null,
  services: [],
  applied: {},
  pools: {},
  ports: {},
  sizes: {},
  proxies: [],
  drained: [],
  endedAttempt: '',
};

/** A service with secrets, as stored in the file. */
interface SealedService {
  readonly name: string;
  readonly sealed: string;
}

/** The state as stored in the file. */
type StoredState = Omit<ConvergeState, 'services'> & {
  readonly services: readonly (ServiceInForce | SealedService)[];
  /** Rises with each save. Absent in files of earlier versions. */
  readonly serial?: number;
};

type Fields = Partial<Omit<ConvergeState, 'format'>>;
/** A function gets the state after all earlier changes. Use one for fields that several services share. */
type Change = Fields | ((state: ConvergeState) => Fields);

/** Keeps the state in memory and on disk (mode 0600). Parts that may contain secrets are encrypted. */
export class StateFile {
  readonly #path: string;
  readonly #encryption: Encryption;
  /** Drains and fetched images are noted while an attempt runs. */
  readonly #updates = new SerialQueue();
  #state: ConvergeState = nothing;

  constructor(path: string, encryption: Encryption = noEncryption) {
    this.#path = path;
    this.#encryption = encryption;
  }

  get current(): ConvergeState {
    return this.#state;
  }

  async load(): Promise<void> {
    const text = await readIfExists(this.#path);
    if (text === undefined) return;
    const { serial: _, ...stored } = parseState(text, this.#path);
    this.#state = openServices(stored, this.#encryption);
  }

  /** Saved when it resolves. On failure the old state stays, also in memory. */
  update(change: Change): Promise<void> {
    return this.#updates.run(() => this.#save(this.#with(change)));
  }

  /**
   * Like `update`, but keeps the change in memory even if it can't be saved. Resolves with the error in that
   * case.
   */
  remember(change: Change): Promise<Error | undefined> {
    return this.#updates.run(async () => {
      const next = this.#with(change);
      try {
        await this.#save(next);
        return undefined;
      } catch (thrown) {
        this.#state = next;
        return ShoalError.from(thrown);
      }
    });
  }

  #with(change: Change): ConvergeState {
    const fields = typeof change === 'function' ? change(this.#state) : change;
    return { ...this.#state, ...redactedFailure(fields, this.#encryption) };
  }

  async #save(next: ConvergeState): Promise<void> {
    await writeMirrored(this.#path, this.#sealed(next));
    this.#state = next;
  }

  #sealed(state: ConvergeState): StoredState {
    const services = state.services.map((service) =>
      service.confidential === true
        ? { name: service.name, sealed: this.#encryption.seal(JSON.stringify(service)) }
        : service,
    );
    return { ...state, services };
  }
}

/** Throws if a service can't be decrypted. */
export function openServices(stored: StoredState, encryption: Encryption): ConvergeState {
  const services = stored.services.map((service) => {
    if (!('sealed' in service)) return service;
    return JSON.parse(
      encryption.open(service.sealed, `service "${service.name}" in the agent's state`),
    ) as ServiceInForce;
  });
  return { ...stored, services };
}

function redactedFailure(change: Fields, { redactor }: Encryption): Fields {
  return change.failed == null ? change : { ...change, failed: redactTexts(change.failed, redactor) };
}

function parseState(text: string, path: string): StoredState {
  // Files of earlier versions also contain the members.
  const { members: _, ...state } = jsonObject(text) ?? {};
  if (state['format'] === 1) return { ...nothing, ...state };
  throw new ShoalError('converge-state-unreadable', `this version of Shoal can't read ${path}`, {
    hint: 'restore it from a backup, or delete it; the agent then applies the configuration again',
  });
}
