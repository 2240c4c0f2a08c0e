import {
  type AdditionLine,
  type AdditionSummary,
  type AdditionView,
  checkProxySettings,
  type Logger,
  type NewHost,
  type NewHostProxy,
  type OperationInput,
  openText,
  ShoalError,
  sealText,
} from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import { createKeyPair } from '../../base/outgoing/ssh-key-pair.js';
import {
  type Addition,
  type AdditionOutcome,
  hostOf,
  isOpen,
  newHost,
  startCheck,
  startClosing,
  startInstall,
} from './addition.js';
import { AdditionStore, type AdditionStoreDeps } from './addition-store.js';
import { AdditionOutput } from './output.js';
import type { HostAccess } from './ssh-tools.js';
import { targetsOf } from './targets.js';
import { summaryOf, viewOf } from './view.js';
import { type HostTools, work } from './work.js';

const lifetimeMs = 4 * 3_600_000;
const tickMs = 1000;
/** After the store failed. Each attempt logs in to the hosts again. */
const retryMs = 30_000;

/** What `Additions` needs. */
export interface AdditionsDeps extends AdditionStoreDeps {
  /** The vault's key, or why it can't be used. */
  readonly sealingKey: Buffer | ShoalError;
  readonly createTools: (access: HostAccess) => HostTools;
  /** While it is true, no work starts. */
  readonly isPaused: () => boolean;
  readonly logger: Logger;
}

interface Running {
  readonly abort: AbortController;
  readonly output: AdditionOutput;
  readonly ended: Promise<void>;
}

/** Adds hosts for the console. Requests only store what to do; the work runs in the background. */
export class Additions {
  readonly #deps: AdditionsDeps;
  readonly #additions: AdditionStore;
  readonly #running = new Map<number, Running>();
  /** From a request until its work starts. */
  readonly #sudoPasswords = new Map<number, string | undefined>();
  #retryAt = 0;
  #timer: NodeJS.Timeout | undefined;

  private constructor(deps: AdditionsDeps) {
    this.#deps = deps;
    this.#additions = new AdditionStore(deps);
  }

  /** Reads the stored additions. */
  static async open(deps: AdditionsDeps): Promise<Additions> {
    const additions = new Additions(deps);
    await additions.#additions.load();
    return additions;
  }

  /** Continues interrupted work. Call it once agents can connect. */
  start(): void {
    this.#timer = setInterval(() => this.#tick(), tickMs).unref();
    this.#tick();
  }

  /** Interrupts all work. The next leader continues it. */
  async stop(): Promise<void> {
    clearInterval(this.#timer);
    this.#timer = undefined;
    const running = [...this.#running.values()];
    for (const { abort } of running) abort.abort();
    await Promise.all(running.map(({ ended }) => ended));
  }

  /** Newest first. */
  list(): AdditionSummary[] {
    return this.#additions.all().reverse().map(summaryOf);
  }

  get(id: number): AdditionView {
    return viewOf(this.#additions.get(id), (name) => this.#running.get(id)?.output.latest(name) ?? null);
  }

  async output(id: number, name: string): Promise<readonly AdditionLine[]> {
    const { target } = hostOf(this.#additions.get(id), name);
    return (this.#running.get(id)?.output ?? new AdditionOutput(this.#deps.store, id)).read(target.name);
  }

  async create(hosts: readonly NewHost[], actor: Actor, proxy?: NewHostProxy): Promise<AdditionView> {
    if (proxy !== undefined) checkProxy(proxy);
    const targets = await targetsOf(hosts);
    const { publicKey, privateKey } = await createKeyPair();
    const createdAt = this.#deps.now();
    const id = await this.#additions.add({
      state: 'checking',
      createdAt,
      createdBy: actor.name,
      expiresAt: createdAt + lifetimeMs,
      actor,
      publicKey,
      sealedKey: sealText(privateKey, this.#sealingKey(), ['addition', publicKey]).toString('base64'),
      sealedProxy:
        proxy &&
        sealText(JSON.stringify(proxy), this.#sealingKey(), ['addition-proxy', publicKey]).toString('base64'),
      hosts: targets.map(newHost),
    });
    this.#continue(id);
    return this.get(id);
  }

  check(input: OperationInput<'addition.check'>, actor: Actor): Promise<AdditionView> {
    return this.#request(input, (addition) => ({ ...startCheck(addition, input.confirm ?? []), actor }));
  }

  install(input: OperationInput<'addition.install'>, actor: Actor): Promise<AdditionView> {
    return this.#request(input, (addition) => ({ ...startInstall(addition), actor }));
  }

  /** Can be repeated. */
  async cancel(id: number): Promise<AdditionView> {
    await this.#close(id, 'canceled');
    return this.get(id);
  }

  async #request(
    { id, sudoPassword }: OperationInput<'addition.install'>,
    change: (addition: Addition) => Addition,
  ): Promise<AdditionView> {
    await this.#additions.change(id, change);
    this.#sudoPasswords.set(id, sudoPassword);
    this.#continue(id);
    return this.get(id);
  }

  async #close(id: number, ending: AdditionOutcome): Promise<void> {
    await this.#additions.change(id, (addition) => {
      if (addition.ending === undefined) this.#running.get(id)?.abort.abort();
      return startClosing(addition, ending);
    });
    this.#continue(id);
  }

  #mayWork(): boolean {
    return this.#timer !== undefined && !this.#deps.isPaused() && performance.now() >= this.#retryAt;
  }

  #tick(): void {
    if (!this.#mayWork()) return;
    for (const { id, expiresAt, ending } of this.#additions.all().filter(isOpen)) {
      const onError = (error: unknown) => this.#failed(id, error);
      this.#running.get(id)?.output.save().catch(onError);
      if (ending === undefined && this.#deps.now() >= expiresAt) this.#close(id, 'expired').catch(onError);
      else this.#continue(id);
    }
  }

  /** Starts the work that is due, unless it is running. */
  #continue(id: number): void {
    const addition = this.#additions.all().find((one) => one.id === id && isOpen(one));
    if (addition === undefined || addition.state === 'waiting' || this.#running.has(id) || !this.#mayWork())
      return;
    const { store, createTools, now } = this.#deps;
    const abort = new AbortController();
    const { signal } = abort;
    const output = new AdditionOutput(store, id);
    const { actor, publicKey } = addition;
    const privateKey = () => this.#privateKey(addition);
    const tools = createTools({
      actor,
      publicKey,
      privateKey,
      proxy: () => this.#proxy(addition),
      signal,
      sudoPassword: this.#sudoPasswords.get(id),
    });
    this.#sudoPasswords.delete(id);
    const ended = work({ id, additions: this.#additions, output, tools, signal, now })
      .finally(() => output.save())
      .catch((error: unknown) => signal.aborted || this.#failed(id, error))
      .then(() => {
        this.#running.delete(id);
        // After an abort, the next state may not be stored yet.
        if (!signal.aborted) this.#continue(id);
      });
    this.#running.set(id, { abort, output, ended });
  }

  #failed(id: number, error: unknown): void {
    this.#retryAt = performance.now() + retryMs;
    this.#deps.logger.error({ err: error, addition: id }, 'addition not stored; trying again');
  }

  #privateKey({ sealedKey, publicKey }: Addition): string {
    const sealed = Buffer.from(sealedKey ?? '', 'base64');
    return openText(sealed, this.#sealingKey(), ['addition', publicKey], "The addition's key");
  }

  #proxy({ sealedProxy, publicKey }: Addition): NewHostProxy | undefined {
    if (sealedProxy === undefined) return undefined;
    const sealed = Buffer.from(sealedProxy, 'base64');
    return JSON.parse(
      openText(sealed, this.#sealingKey(), ['addition-proxy', publicKey], "The addition's proxy"),
    );
  }

  #sealingKey(): Buffer {
    if (ShoalError.is(this.#deps.sealingKey)) throw this.#deps.sealingKey;
    return this.#deps.sealingKey;
  }
}

function checkProxy({ user, password, ...settings }: NewHostProxy): void {
  const hasLogin = (user ?? password) !== undefined;
  if (
    settings.url.includes('@') ||
    (hasLogin && !(/^[^:\n]+$/.test(user ?? '') && /^.+$/.test(password ?? '')))
  )
    throw new ShoalError(
      'argument-invalid',
      "Expected the proxy's login in its own fields: a user without a colon, and a password",
    );
  checkProxySettings(settings);
}
