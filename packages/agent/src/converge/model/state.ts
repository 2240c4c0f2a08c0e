import { readFile } from 'node:fs/promises';
import type {
  LogSource,
  Manifest,
  MetricSource,
  ServiceEvidence__Output,
  TemplateMember,
} from '@shoal/common';
import { redactTexts, ShoalError, writeFileAtomic } from '@shoal/common';
import type { BackendPorts } from '../../membership/offline-backends.js';
import type { ProcessSpec } from '../../supervise/supervisor.js';
import type { SuppliedVersions } from '../certificates/supplied.js';
import type { KeptImage } from '../images/kept-images.js';
import type { Origin } from '../rehearsal/origins.js';
import type { ProxyNode } from '../render/proxy-nodes.js';
import type { WrittenFiles } from '../written/written-files.js';
import { type Discretion, openly } from './discretion.js';
import type { Follows, Published, RenderedDrain, RenderedHealth, RenderedReport } from './rendered.js';

/** Digest of each file that requires a reload or restart when it changes, by path. */
export type NotifyingFiles = Readonly<
  Record<
    string,
    {
      readonly digest: string;
      readonly notify: 'reload' | 'restart';
      /** It belongs to an adopted program, and is removed once the spec no longer carries it. */
      readonly carried?: true;
    }
  >
>;

/** What a process was started or last reloaded with. */
export interface Applied {
  /** Digest of how the process is run: unit, or command and environment. */
  readonly definition: string;
  readonly files: NotifyingFiles;
}

/** A service in force on this host, with everything needed to supervise, observe and restore it. */
export interface ServiceInForce {
  readonly name: string;
  /** `RenderedService.digest` */
  readonly digest: string;
  /** False: the blueprint has no service step, so there is no process. */
  readonly supervised: boolean;
  /** The service has secrets, which its definition may contain, so it is encrypted on disk. */
  readonly confidential?: boolean;
  readonly process: ProcessSpec;
  readonly files: NotifyingFiles;
  /** systemd units that its unit steps enabled or started. */
  readonly units: readonly string[];
  /** The local name of its container's image. */
  readonly image?: string;
  /** Paths that it replaced; absent: unknown. */
  readonly replaces?: readonly string[];
  readonly follows?: Follows;
  readonly supplied?: SuppliedVersions;
  readonly publishes?: readonly Published[];
  /** Where it serves HTTP; absent: nowhere, or unknown. */
  readonly origins?: readonly Origin[];
  readonly health: RenderedHealth | null;
  readonly drain?: RenderedDrain;
  readonly logs: readonly LogSource[];
  readonly metrics: readonly MetricSource[];
  readonly reports?: readonly RenderedReport[];
}

export interface Failure {
  readonly service: string;
  readonly step: string;
  readonly message: string;
  readonly output: string;
  readonly undone: boolean;
  /** It failed before anything was changed. */
  readonly untouched?: boolean;
  /** See `Journal.lastingSteps`. Absent: none. */
  readonly lastingSteps?: string[];
  /** It was abandoned because another manifest is requested. */
  readonly superseded?: boolean;
  /** The cause is temporary, so a retry may succeed. */
  readonly passing?: boolean;
}

/** What the converger knows about this host. The file is replaced as a whole, so it is always consistent. */
export interface ConvergeState {
  readonly format: 1;
  readonly running: { readonly hash: string; readonly revision: number } | null;
  readonly failed: {
    readonly hash: string;
    readonly revision: number;
    /** The controller's number for the offer; absent in files of earlier versions. */
    readonly attempt?: number;
    readonly failure: Failure;
  } | null;
  /** The manifest in force. It is rendered again when members change. */
  readonly manifest: Manifest | null;
  readonly services: readonly ServiceInForce[];
  /** What each service's process was last started or reloaded with. */
  readonly applied: Readonly<Record<string, Applied>>;
  /** The pools in the rendering in force, by service. Load balancers keep them while no node serves it. */
  readonly pools: Readonly<Record<string, readonly TemplateMember[]>>;
  /** The ports that load balancers in the rendering in force use. */
  readonly ports: BackendPorts;
  /** The number of nodes that templates last received, by service. */
  readonly sizes: Readonly<Record<string, number>>;
  /** The load balancer nodes whose addresses templates last received. */
  readonly proxies: readonly ProxyNode[];
  /** Services that operators drained (`*`: all), as the controller last reported. */
  readonly drained: readonly string[];
  /** The images that Shoal fetched, and hasn't removed yet. Absent: none. */
  readonly images?: readonly KeptImage[];
  /** Absent in files of earlier versions. */
  readonly written?: WrittenFiles;
  /** Of the services that changed when the manifest in force was applied. Absent in files of earlier versions. */
  readonly evidence?: readonly ServiceEvidence__Output[];
  /** Id of the last finished attempt. If its files still exist, they only have to be deleted. */
  readonly endedAttempt: string;
}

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
};

/** Keeps the state in memory and on disk (mode 0600). Parts that may contain secrets are encrypted. */
export class StateFile {
  readonly #path: string;
  readonly #discretion: Discretion;
  #state: ConvergeState = nothing;

  constructor(path: string, discretion: Discretion = openly) {
    this.#path = path;
    this.#discretion = discretion;
  }

  get current(): ConvergeState {
    return this.#state;
  }

  async load(): Promise<void> {
    let text: string;
    try {
      text = await readFile(this.#path, 'utf8');
    } catch (thrown) {
      if ((thrown as NodeJS.ErrnoException).code === 'ENOENT') return;
      throw thrown;
    }
    this.#state = this.#open(parseState(text, this.#path));
  }

  /** Saved when it resolves. On failure the old state stays, also in memory. */
  async update(change: Partial<Omit<ConvergeState, 'format'>>): Promise<void> {
    const next = { ...this.#state, ...redactedFailure(change, this.#discretion) };
    await writeFileAtomic(this.#path, JSON.stringify(this.#sealed(next)), { mode: 0o600 });
    this.#state = next;
  }

  /**
   * Like `update`, but keeps the change in memory even if it can't be saved. Resolves with the error in that
   * case.
   */
  async remember(change: Partial<Omit<ConvergeState, 'format'>>): Promise<Error | undefined> {
    try {
      await this.update(change);
      return undefined;
    } catch (thrown) {
      this.#state = { ...this.#state, ...redactedFailure(change, this.#discretion) };
      return ShoalError.from(thrown);
    }
  }

  #sealed(state: ConvergeState): StoredState {
    const services = state.services.map((service) =>
      service.confidential === true
        ? { name: service.name, sealed: this.#discretion.seal(JSON.stringify(service)) }
        : service,
    );
    return { ...state, services };
  }

  #open(stored: StoredState): ConvergeState {
    const services = stored.services.map((service) => {
      if (!('sealed' in service)) return service;
      const what = `service "${service.name}" in ${this.#path}`;
      return JSON.parse(this.#discretion.open(service.sealed, what)) as ServiceInForce;
    });
    return { ...stored, services };
  }
}

function redactedFailure(
  change: Partial<Omit<ConvergeState, 'format'>>,
  { redactor }: Discretion,
): Partial<Omit<ConvergeState, 'format'>> {
  return change.failed == null ? change : { ...change, failed: redactTexts(change.failed, redactor) };
}

function parseState(text: string, path: string): StoredState {
  try {
    // Files of earlier versions also contain the members.
    const { members: _, ...state } = JSON.parse(text) as StoredState & { readonly members?: unknown };
    if (state.format === 1) return { ...nothing, ...state };
  } catch {
    // Invalid JSON is handled like a format of a later version.
  }
  throw new ShoalError('converge-state-unreadable', `this version of Shoal can't read ${path}`, {
    hint: 'restore it from a backup, or delete it; the agent then applies the configuration again',
  });
}
