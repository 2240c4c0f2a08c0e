import { type Manifest, type ManifestService, manifestHash, type Offer, serviceHash } from '@shoal/common';
import type { MeasuredState } from '../../nodes/report.js';

type Entries = ReadonlyMap<string, ManifestService | undefined>;
type Failed = NonNullable<MeasuredState['failed']>;

/** A change of some services, which succeed or fail together. */
interface Work extends Omit<Failed, 'failure'> {
  readonly entries: Entries;
  /** Seconds. */
  left: number;
}

export interface ModelHost {
  fails(entry: ManifestService | undefined): boolean;
  /** How long a change takes, in seconds. */
  duration(): number;
  started(service: string, entry: ManifestService | undefined): void;
}

/** What the controller can see of an agent. */
export class ModelAgent {
  readonly running: Map<string, ManifestService | undefined> = new Map();
  readonly #host: ModelHost;
  readonly #failed = new Map<string, Failed>();
  #lastFailed: Failed | null = null;
  #works: Work[] = [];
  #offered: Manifest | undefined;
  #attempt = 0;

  constructor(host: ModelHost) {
    this.#host = host;
  }

  get isBusy(): boolean {
    return this.#works.length > 0;
  }

  offered({ manifest: signed, parts = [], hash = '', attempt = 0 }: Offer): void {
    const manifest = JSON.parse(Buffer.from(signed?.payload ?? '').toString()) as Manifest;
    [this.#offered, this.#attempt] = [manifest, attempt];
    const wanted = (name: string) => manifest.services.find((one) => one.name === name);
    const differs = (name: string, entry: ManifestService | undefined) =>
      serviceHash(wanted(name)) !== serviceHash(entry);
    this.#works = this.#works.filter((work) => ![...work.entries].some((one) => differs(...one)));
    const due = [...new Set([...this.running.keys(), ...manifest.services.map(({ name }) => name)])].filter(
      (name) =>
        differs(name, this.running.get(name)) && this.#works.every(({ entries }) => !entries.has(name)),
    );
    const named = parts.flatMap(({ services = [] }) => services);
    for (const part of parts) {
      const own = due.filter((name) =>
        part.services?.length ? part.services.includes(name) : !named.includes(name),
      );
      const hasFailed = own.some((name) => {
        const failed = this.#failed.get(name);
        return failed?.hash === serviceHash(wanted(name)) && (failed.attempt ?? 0) >= (part.attempt ?? 0);
      });
      if (own.length === 0 || hasFailed) continue;
      const entries = new Map(own.map((name) => [name, wanted(name)]));
      for (const entry of entries) this.#host.started(...entry);
      this.#works.push({
        entries,
        hash,
        revision: manifest.revision,
        attempt: part.attempt ?? 0,
        left: this.#host.duration(),
      });
    }
  }

  /** One second passes. */
  tick(): void {
    for (const work of this.#works) work.left -= 1;
    for (const { entries, left: _, ...work } of this.#works.filter(({ left }) => left <= 0)) {
      const [service] = [...entries].find(([, entry]) => this.#host.fails(entry)) ?? [];
      const failed = service && {
        ...work,
        failure: { service, step: 'health', message: 'bad', output: '', undone: true },
      };
      this.#lastFailed = failed || null;
      for (const [name, entry] of entries) {
        this.#failed.delete(name);
        if (failed) this.#failed.set(name, { ...failed, hash: serviceHash(entry) });
        else this.running.set(name, entry);
      }
    }
    this.#works = this.#works.filter(({ left }) => left > 0);
  }

  report(): MeasuredState {
    const offered = this.#offered;
    const names = [
      ...new Set([
        ...(offered?.services ?? []).map(({ name }) => name),
        ...this.running.keys(),
        ...this.#failed.keys(),
      ]),
    ];
    const services = names.flatMap((name) => this.running.get(name) ?? []);
    const changes = names.map((service) => ({
      service,
      runningHash: serviceHash(this.running.get(service)),
      failed: this.#failed.get(service) ?? null,
      state: this.#works.some(({ entries }) => entries.has(service))
        ? ('converging' as const)
        : ('idle' as const),
    }));
    return {
      runningHash: offered ? manifestHash({ ...offered, services }) : '',
      runningRevision: offered?.revision ?? 0,
      failed: this.#lastFailed,
      state: this.isBusy ? 'converging' : 'idle',
      convergingHash: this.isBusy && offered ? manifestHash(offered) : '',
      attempt: this.#attempt,
      services: [],
      changes,
      gossipKeys: null,
      draining: [],
      drifts: [],
      lease: null,
    };
  }
}
