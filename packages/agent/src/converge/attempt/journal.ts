import { type FileHandle, mkdir, open, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import {
  diskError,
  jsonObject,
  type Manifest,
  readIfExists,
  redactTexts,
  SerialQueue,
  syncDirectory,
  type TrafficWindow,
} from '@shoal/common';
import { bucketCount } from '@shoal/common/latency-buckets';
import { mirror, writeMirrored } from '../../host/mirrored-file.js';
import type { ProcessIdentity } from '../../host/proc-stat.js';
import { type Encryption, isConfidential, noEncryption } from '../model/encryption.js';
import type { Purpose } from '../model/outcome.js';
import type { Request } from '../model/part.js';
import type { RenderedDrain, RenderedStep } from '../model/rendered.js';
import type { Failure, ServiceInForce } from '../model/state.js';
import type { Backends } from '../rehearsal/backends.js';
import type { Rehearsed } from '../rehearsal/compare.js';
import type { ExecUndo } from '../steps/exec.js';
import type { UndoRecord } from '../steps/index.js';
import { type Trigger, type TriggerRules, triggers } from './triggers.js';

/** Why and with what an attempt was started. */
export interface AttemptBegin extends Request {
  /** Random. */
  readonly id: string;
  /** In milliseconds since the epoch; absent in files of earlier versions. */
  readonly at?: number;
  readonly purpose: Purpose;
  /** Absent: it follows from the other fields. */
  readonly trigger?: Trigger;
  /** For a start or a stop: an operator had stopped the service before. */
  readonly wasStopped?: boolean;
  /** The service whose worker runs the attempt. Absent for revisions, and in files before version 0.4. */
  readonly service?: string;
  /** The steps to repair, by service; only for repairs. */
  readonly drifted?: Readonly<Record<string, readonly string[]>>;
  /** For a repair: what an operator wants of a service's process. */
  readonly asked?: {
    readonly service: string;
    readonly command: 'restart' | 'reload';
    /** Present if an update of the host requires it: the service's other units that need a restart. */
    readonly helpers?: readonly string[];
  };
  /**
   * Services that keep their rendering because it isn't their turn to restart for changed members, or because
   * a rollback must leave them alone; absent: none.
   */
  readonly later?: readonly string[];
  /** The services that a revision has from its start to its end. Absent in files before version 0.4. */
  readonly changes?: readonly string[];
}

/** The name of the journal among those of the workers. No two attempts have the same service at once. */
export function journalName({ service, changes = [] }: AttemptBegin): string {
  return service ?? `${changes[0] ?? ''}${partSuffix}`;
}

export const partSuffix = '.part';

/** The rules of an attempt's trigger. */
export function rulesOf({ trigger, purpose, asked }: AttemptBegin): TriggerRules {
  return triggers[trigger ?? (asked ? 'restart' : triggerOfPurpose[purpose])];
}

const triggerOfPurpose = { manifest: 'revision', facts: 'members', repair: 'repair' } as const;

/** A step that was started, with the data to undo it. */
export interface BegunStep {
  readonly service: string;
  readonly step: string;
  readonly type: RenderedStep['type'];
  readonly undo: UndoRecord;
  /** `RenderedStep.timeoutMs` */
  readonly timeoutMs?: number;
}

/** A command that was started. The next agent waits for its end. */
export interface NotedCommand extends ProcessIdentity {
  /** When the command may be killed, milliseconds since the epoch. */
  readonly deadline: number;
}

/** A second copy of a service that was started. */
export interface StartedSurge {
  readonly service: string;
  readonly process: ServiceInForce['process'];
  readonly drain: RenderedDrain;
}

/** How the old version of a service answered. */
export interface OldAnswers {
  readonly requests: readonly Rehearsed[];
  readonly backends: Backends;
}

/** What has to be encrypted in a journal. */
export interface JournalPrivacy {
  readonly encryption: Encryption;
  /** Services with secrets, in the new manifest or in force. */
  readonly services: ReadonlySet<string>;
}

/** The services with secrets or certificates, in a manifest or in force. */
export function confidentialServices(
  manifest: Manifest,
  inForce: readonly ServiceInForce[],
): ReadonlySet<string> {
  return new Set([
    ...manifest.services.filter(isConfidential).map(({ name }) => name),
    ...inForce.filter(({ confidential }) => confidential === true).map(({ name }) => name),
  ]);
}

const nothingPrivate: JournalPrivacy = { encryption: noEncryption, services: new Set() };

type Entry =
  | ({ readonly kind: 'begin' } & BegunStep)
  | { readonly kind: 'undone'; readonly service: string; readonly step: string }
  | { readonly kind: 'removing'; readonly service: ServiceInForce }
  | { readonly kind: 'undoing'; readonly failure: Failure }
  | { readonly kind: 'draining' | 'undrained'; readonly service: string }
  | { readonly kind: 'traffic'; readonly service: string; readonly before: TrafficWindow }
  | { readonly kind: 'answers'; readonly service: string; readonly answers: OldAnswers }
  | { readonly kind: 'migrated'; readonly service: string; readonly step: string }
  | ({ readonly kind: 'surge' } & StartedSurge)
  | { readonly kind: 'resumed' }
  | ({ readonly kind: 'command' } & NotedCommand);

/**
 * What the current attempt did on this host. Each entry is on disk before the change is made. A torn last
 * line, after a power cut, belongs to a change that wasn't started.
 */
export class Journal {
  readonly begin: AttemptBegin;
  readonly directory: string;
  readonly #file: FileHandle;
  readonly #writes = new SerialQueue();
  #entries: Entry[];
  readonly #privacy: JournalPrivacy;
  /** A write failed, maybe in the middle of a line, so the next entry starts a new line. */
  #torn = false;

  private constructor(
    begin: AttemptBegin,
    directory: string,
    file: FileHandle,
    entries: Entry[],
    privacy: JournalPrivacy,
  ) {
    this.#privacy = privacy;
    this.begin = begin;
    this.directory = directory;
    this.#file = file;
    this.#entries = entries;
  }

  /** Creates the journal of a new attempt and deletes the files of an earlier one. */
  static async create(
    directory: string,
    begin: AttemptBegin,
    privacy: JournalPrivacy = nothingPrivate,
  ): Promise<Journal> {
    await rm(directory, { recursive: true, force: true });
    let file: FileHandle | undefined;
    try {
      await mkdir(directory, { recursive: true, mode: 0o700 });
      file = await open(journalFiles(directory).entries, 'a', 0o600);
      await writeMirrored(journalFiles(directory).begin, begin);
      await syncDirectory(dirname(directory));
      return new Journal(begin, directory, file, [], privacy);
    } catch (thrown) {
      await file?.close();
      throw diskError(thrown, directory);
    }
  }

  /** Opens the journal that an earlier agent left; undefined if its last attempt was finished. */
  static async open(
    directory: string,
    privacyOf: (begin: AttemptBegin) => JournalPrivacy = () => nothingPrivate,
  ): Promise<Journal | undefined> {
    const text = await readIfExists(journalFiles(directory).begin);
    if (text === undefined) return undefined;
    const begin = JSON.parse(text) as AttemptBegin;
    const privacy = privacyOf(begin);
    const entries = parseEntries(
      (await readIfExists(journalFiles(directory).entries)) ?? '',
      privacy.encryption,
    );
    const file = await open(journalFiles(directory).entries, 'a', 0o600);
    const journal = new Journal(begin, directory, file, entries, privacy);
    // The next entry ends a torn last line, which is then ignored.
    journal.#torn = true;
    return journal;
  }

  /** `isOptional`: a full disk must not stop the work, so the entry may stay in memory only. */
  append(entry: Entry, { isOptional = false }: { readonly isOptional?: boolean } = {}): Promise<void> {
    return this.#writes.run(() =>
      this.#append(entry).catch((thrown: unknown) => {
        if (!isOptional) throw thrown;
        this.#entries.push(entry);
      }),
    );
  }

  async #append(given: Entry): Promise<void> {
    const entry = redactedFailure(given, this.#privacy.encryption);
    const path = journalFiles(this.directory).entries;
    const text = `${this.#torn ? '\n' : ''}${lineOf(entry, this.#privacy)}\n`;
    try {
      await this.#file.appendFile(text);
      await this.#file.datasync();
      this.#torn = false;
    } catch (thrown) {
      this.#torn = true;
      throw diskError(thrown, path);
    }
    this.#entries.push(entry);
    await mirror(path, text, 'a');
  }

  /** The started steps in their order, each once, with the data to undo the first start. */
  begun(): readonly BegunStep[] {
    return this.#entries.filter((entry) => entry.kind === 'begin');
  }

  hasBegun(service: string, step?: string): boolean {
    return this.begun().some((entry) => entry.service === service && (step ?? entry.step) === entry.step);
  }

  /** Whether the attempt has begun to change or remove the service. */
  hasTouched(service: string): boolean {
    return this.hasBegun(service) || this.removing().some(({ name }) => name === service);
  }

  /** The steps that may have started, reloaded or stopped a service's process. */
  processSteps(): readonly BegunStep[] {
    return this.begun().filter(({ type }) => type === 'service');
  }

  hasBegunProcess(service: string): boolean {
    return this.processSteps().some((entry) => entry.service === service);
  }

  /** Forgets the changes of these services, in memory only, so that they aren't undone. Returns their steps. */
  release(services: readonly string[]): readonly BegunStep[] {
    const steps = this.begun().filter(({ service }) => services.includes(service));
    this.#entries = this.#entries.filter((entry) =>
      entry.kind === 'removing'
        ? !services.includes(entry.service.name)
        : entry.kind !== 'begin' || !services.includes(entry.service),
    );
    return steps;
  }

  /** The commands that ran and have no undo command, as `service/step`: of one service, or (default) of all. */
  lastingSteps(of?: string): string[] {
    const commands = this.begun().filter(
      ({ type, undo }) => type === 'exec' && (undo as ExecUndo).command === null,
    );
    const steps = [...commands, ...this.migrated()].filter(({ service }) => (of ?? service) === service);
    return [...new Set(steps.map(({ service, step }) => `${service}/${step}`))];
  }

  /** The tasks that have run, after which the service's old version may not work. */
  migrated(): readonly Pick<BegunStep, 'service' | 'step'>[] {
    return this.#entries.filter((entry) => entry.kind === 'migrated');
  }

  wasUndone(begun: BegunStep): boolean {
    return this.#entries.some(
      (entry) => entry.kind === 'undone' && entry.service === begun.service && entry.step === begun.step,
    );
  }

  /** Services whose removal was started. */
  removing(): readonly ServiceInForce[] {
    return this.#entries.flatMap((entry) => (entry.kind === 'removing' ? [entry.service] : []));
  }

  /** Services that load balancers were asked not to use, and that weren't released since. */
  draining(): readonly string[] {
    const services = new Set<string>();
    for (const entry of this.#entries) {
      if (entry.kind === 'draining') services.add(entry.service);
      else if (entry.kind === 'undrained') services.delete(entry.service);
    }
    return [...services];
  }

  /** The second copies that may be running. */
  surges(): readonly StartedSurge[] {
    return this.#entries.filter((entry) => entry.kind === 'surge');
  }

  /** The service's traffic before it was changed; undefined if unknown. */
  trafficBefore(service: string): TrafficWindow | undefined {
    const traffic = this.#entries.filter((entry) => entry.kind === 'traffic');
    const before = traffic.find((entry) => entry.service === service)?.before;
    if (before === undefined || before.latency.length === bucketCount) return before;
    // An earlier version of the agent started the attempt, and counted latencies in other buckets.
    return { ...before, latency: [] };
  }

  /** How the service answered its rehearsal before it was changed; undefined if it wasn't asked. */
  oldAnswers(service: string): OldAnswers | undefined {
    return this.#entries
      .filter((entry) => entry.kind === 'answers')
      .find((entry) => entry.service === service)?.answers;
  }

  /** Set once the rollback has started: from then on the attempt can't continue. */
  failure(): Failure | undefined {
    return this.#entries.find((entry) => entry.kind === 'undoing')?.failure;
  }

  timesResumed(): number {
    return this.#entries.filter((entry) => entry.kind === 'resumed').length;
  }

  commands(): readonly NotedCommand[] {
    return this.#entries.filter((entry) => entry.kind === 'command');
  }

  /**
   * The attempt is finished and its outcome is in the state. `keepAs`: keep the directory under this name,
   * for people.
   */
  async end(keepAs?: string): Promise<void> {
    await this.close();
    if (keepAs !== undefined) {
      await rm(keepAs, { recursive: true, force: true });
      await rename(this.directory, keepAs);
    }
    await rm(this.directory, { recursive: true, force: true });
  }

  /** Closes the files and keeps them for the next agent. */
  async close(): Promise<void> {
    await this.#file.close();
  }
}

/** An encrypted entry. */
interface SealedEntry {
  readonly kind: 'sealed';
  readonly sealed: string;
}

/** The paths of a journal's two files. */
export function journalFiles(directory: string): { readonly begin: string; readonly entries: string } {
  return { begin: join(directory, 'attempt.json'), entries: join(directory, 'journal') };
}

/** Skips torn lines. Throws if an entry can't be decrypted. */
export function parseEntries(text: string, encryption: Encryption): Entry[] {
  return text.split('\n').flatMap((line) => {
    const entry = jsonObject(line) as Entry | SealedEntry | undefined;
    if (entry?.kind !== 'sealed') return entry === undefined ? [] : [entry];
    // This isn't a torn line. Ignoring it could leave a change that is never undone.
    return [JSON.parse(encryption.open(entry.sealed, 'an entry of the journal')) as Entry];
  });
}

/** Process definitions and undo data may contain secrets. */
function lineOf(entry: Entry, { encryption, services }: JournalPrivacy): string {
  const line = JSON.stringify(entry);
  const isPrivate =
    entry.kind === 'begin'
      ? services.has(entry.service)
      : entry.kind === 'removing' && services.has(entry.service.name);
  if (!isPrivate) return line;
  const sealed: SealedEntry = { kind: 'sealed', sealed: encryption.seal(line) };
  return JSON.stringify(sealed);
}

function redactedFailure(entry: Entry, { redactor }: Encryption): Entry {
  return entry.kind === 'undoing' ? { ...entry, failure: redactTexts(entry.failure, redactor) } : entry;
}
