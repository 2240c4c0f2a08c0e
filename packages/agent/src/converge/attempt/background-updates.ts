import { isDeepStrictEqual } from 'node:util';
import type { Logger, Manifest } from '@shoal/common';
import type { HostAccess } from '../context/host-access.js';
import { attemptSignals, neverSuperseded } from '../context/signals.js';
import { aborted } from '../context/step-handler.js';
import { inPlace } from '../drain/guards.js';
import type { Outcome } from '../model/outcome.js';
import type { RenderedService, RenderedStep } from '../model/rendered.js';
import { hasNewPrimary, isInForce, isStopped } from '../model/state.js';
import { isProxyMembersStep } from '../proxy/proxy-steps.js';
import type { HostRendering, Rendering } from '../render/host-rendering.js';
import { notifyingFiles } from '../steps/service-action.js';
import { followSteps } from './apply-step.js';
import { followService } from './attempt.js';
import type { AttemptContext } from './attempt-context.js';
import type { AttemptRendering } from './attempt-rendering.js';
import { interrupts } from './disruptive-steps.js';
import type { Stage, UpdateStages } from './update-stages.js';

export interface BackgroundUpdatesOptions {
  readonly host: HostAccess;
  readonly rendering: Pick<HostRendering, 'render'>;
  readonly logger: Logger;
  /** See `runSideAttempt`. */
  readonly sideAttempt: (
    service: RenderedService,
    all: Rendering,
    superseded: AbortSignal,
  ) => Promise<Outcome>;
}

/** The attempt of the loop's task. `held`: absent until it has rendered. */
interface Running {
  readonly attempt: AttemptContext;
  readonly held: AttemptRendering | undefined;
  readonly stages: Map<string, Stage>;
  /** The lists of local proxies that it has passed, as `service/step`. */
  readonly proxyLists: Set<string>;
  error?: unknown;
}

/** How long an update can continue after another manifest is requested, in milliseconds. */
const graceMs = 10_000;

/**
 * Updates services to changed members, leases and certificates while the loop is busy. Services don't wait for each
 * other. A change that would interrupt one is left to the loop, where nodes take turns.
 */
export class BackgroundUpdates implements UpdateStages {
  readonly #options: BackgroundUpdatesOptions;
  readonly #updates = new Map<string, Promise<void>>();
  /** Services that need another update after the one in progress. */
  readonly #due = new Set<string>();
  /** Digests of renderings that failed during this task. The loop tries them again, and reports why. */
  readonly #failed = new Set<string>();
  /** Made since the facts last changed; undefined: they haven't during this task. */
  #renderings: Map<Manifest, Promise<Rendering | undefined>> | undefined;
  #running: Running | undefined;
  #superseded: AbortSignal = neverSuperseded;
  #isOpen = false;
  #hasChanged = false;

  constructor(options: BackgroundUpdatesOptions) {
    this.#options = options;
  }

  /** Lets services follow during a task of the loop. If only they have changed the host, the outcome is `done`. */
  async during(
    task: () => Promise<Outcome | undefined>,
    superseded: AbortSignal,
  ): Promise<Outcome | undefined> {
    this.#superseded = superseded;
    this.#renderings = undefined;
    this.#hasChanged = false;
    this.#isOpen = true;
    const outcome = await task().finally(() => this.detach());
    this.#failed.clear();
    return outcome ?? (this.#hasChanged ? { kind: 'done' } : undefined);
  }

  factsChanged(): void {
    this.#renderings = new Map();
    const { services } = this.#options.host.state.current;
    const all = [...services, ...(this.#running?.held?.current.services ?? [])];
    for (const name of new Set(all.map((service) => service.name))) this.#start(name);
  }

  /** Call it before an attempt changes anything. */
  attach(attempt: AttemptContext, held?: AttemptRendering): void {
    this.#running = { attempt, held, stages: new Map(), proxyLists: new Set() };
    this.#isOpen = true;
    if (this.#renderings !== undefined) this.factsChanged();
  }

  /** Ends the following. Resolves with the error of an update that was part of the attempt, if any. */
  async detach(): Promise<unknown> {
    // The others still follow while a slow one ends.
    await Promise.all(this.#updates.values());
    this.#isOpen = false;
    await Promise.all(this.#updates.values());
    const { error } = this.#running ?? {};
    this.#running = undefined;
    return error;
  }

  async enter(service: string, stage: Stage): Promise<void> {
    this.#running?.stages.set(service, stage);
    await this.#updates.get(service);
    this.#start(service);
  }

  async within<T>(service: string, stage: Stage, work: () => Promise<T>): Promise<T> {
    const before = this.#stageOf(service);
    await this.enter(service, stage);
    return work().finally(() => this.enter(service, before));
  }

  passed(service: string, { id }: RenderedStep): void {
    if (isProxyMembersStep(id)) this.#running?.proxyLists.add(`${service}/${id}`);
    if (this.#running?.proxyLists.size) this.#start(service);
  }

  async leaveAttempt(): Promise<void> {
    for (const [name, stage] of [...(this.#running?.stages ?? [])]) {
      if (stage === 'untouched' || stage === 'restored') continue;
      await this.enter(name, 'locked');
      if (!this.#isTouched(name)) await this.enter(name, 'restored');
    }
  }

  get rendering(): Rendering | undefined {
    return this.#running?.held?.current;
  }

  latest(service: RenderedService): RenderedService {
    return this.#running?.held?.latest(service) ?? service;
  }

  #isTouched(service: string): boolean {
    const { journal } = this.#running?.attempt ?? {};
    return (
      !!journal && (journal.hasBegun(service) || journal.removing().some(({ name }) => name === service))
    );
  }

  /** An earlier agent may have left a service half changed. */
  #stageOf(service: string): Stage {
    return this.#running?.stages.get(service) ?? (this.#isTouched(service) ? 'locked' : 'untouched');
  }

  #start(service: string): void {
    if (!this.#isOpen || this.#renderings === undefined) return;
    if (this.#updates.has(service)) return void this.#due.add(service);
    const { host, logger } = this.#options;
    const end = new AbortController();
    void aborted(AbortSignal.any([this.#superseded, end.signal]))
      .then(() => host.clock.sleep(graceMs, end.signal))
      .then(() => end.abort());
    const update = this.#update(service, end.signal)
      .catch((err: unknown) => logger.warn({ err, service }, 'not updated to the current members'))
      .finally(() => {
        end.abort();
        this.#updates.delete(service);
        if (this.#due.delete(service)) this.#start(service);
      });
    this.#updates.set(service, update);
  }

  async #update(name: string, superseded: AbortSignal): Promise<void> {
    const [stage, running] = [this.#stageOf(name), this.#running];
    if (stage === 'locked' || (stage === 'changing' && !this.#isTouched(name))) return;
    const entryIn = (manifest: Manifest | null) => manifest?.services.find((one) => one.name === name);
    if (running?.held === undefined || stage === 'untouched' || stage === 'restored')
      return this.#updateAside(name, stage, superseded);
    const { attempt, held } = running;
    const { manifest } = attempt.host.state.current;
    if (!this.#isTouched(name) && isDeepStrictEqual(entryIn(manifest), entryIn(held.manifest)))
      return this.#updateAside(name, stage, superseded);

    const { all, service } = await this.#render(held.manifest, name);
    if (!all || !service || running.error || service.digest === held.latest(service).digest) return;
    const signals = attemptSignals(attempt.signals, superseded);
    const follower = { ...attempt, signals, trigger: 'in-place' as const, backgroundUpdates: undefined };
    try {
      if (stage === 'changing') {
        const lists = service.steps.filter(({ id }) => running.proxyLists.has(`${name}/${id}`));
        await followSteps(lists, service, follower);
        held.followSteps(service, lists);
      } else if (await this.#mayFollow(service, stage)) {
        if (await followService(service, follower)) this.#failed.add(service.digest);
        else held.follow(all, service);
      }
    } catch (thrown) {
      running.error = thrown;
    }
  }

  async #updateAside(name: string, stage: Stage, superseded: AbortSignal): Promise<void> {
    const { host, sideAttempt } = this.#options;
    const { all, service } = await this.#render(host.state.current.manifest, name);
    if (!all || !service) return;
    if (!isInForce(service, host.state.current)) {
      if (!(await this.#mayFollow(service, stage))) return;
      const { kind } = await sideAttempt(service, all, superseded);
      if (kind !== 'done') return void this.#failed.add(service.digest);
      this.#hasChanged = true;
    }
    // Otherwise the attempt would bring the former members back.
    const { attempt, held } = this.#running ?? {};
    if (held === undefined || stage === 'restored') return;
    const next = await this.#render(held.manifest, name);
    const isPending = stage === 'untouched' && attempt?.journal.begin.purpose === 'manifest';
    if (next.all && next.service) held.follow(next.all, isPending ? next.service : service);
  }

  /** A restart needs no turn if the service is new, or can't serve without it. */
  async #mayFollow(service: RenderedService, stage: Stage): Promise<boolean> {
    const { host } = this.#options;
    const { name, process, drain = inPlace, digest } = service;
    if (this.#failed.has(digest)) return false;
    const state = host.state.current;
    const asked = isStopped(name, state) ? 'stop' : undefined;
    const isUrgent = hasNewPrimary(service, state) && drain.handOver === undefined;
    const isNew = state.services.every((one) => one.name !== name);
    if ((isUrgent || isNew) && stage !== 'observed' && asked === undefined) return true;
    return !(await interrupts(
      { name, process, drain, files: notifyingFiles(service), asked },
      undefined,
      host,
    ));
  }

  /** Both are undefined if the rendering fails. The one after the task reports why. */
  async #render(
    manifest: Manifest | null,
    name: string,
  ): Promise<{ readonly all?: Rendering | undefined; readonly service?: RenderedService | undefined }> {
    if (manifest === null) return {};
    const rendering =
      this.#renderings?.get(manifest) ?? this.#options.rendering.render(manifest).catch(() => undefined);
    this.#renderings?.set(manifest, rendering);
    const all = await rendering;
    return { all, service: all?.services.find((one) => one.name === name) };
  }
}
