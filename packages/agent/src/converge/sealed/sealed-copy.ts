import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, readlink, rm, writeFile } from 'node:fs/promises';
import type { Server } from 'node:net';
import { freemem } from 'node:os';
import {
  type DatabaseCopies__Output,
  firstOfEach,
  type ManifestService,
  originalNameIn,
  type Redactor,
} from '@shoal/common';
import { withShortTraces } from '../../host/failure-excerpt.js';
import { showActivity } from '../../supervise/systemctl.js';
import type { HostAccess } from '../context/host-access.js';
import { localProxies } from '../proxy/local-proxy.js';
import { linkDatabase } from './database-link.js';
import { NotTried } from './not-tried.js';
import { type Sealable, sealable } from './sealable.js';
import { mountCopies, removeCopies, writableMebibytes } from './sealed-files.js';
import { isListening, reachedOut, relayUnit } from './sealed-network.js';
import { failureOfUnit, longestSeconds, type Seal, socketPaths } from './sealed-unit.js';

/** All of a copy is below /run, so a boot removes it. */
const prefix = 'shoal-sealed-';
const unitDirectory = '/run/systemd/system';
const copiesDirectory = '/run/shoal-sealed';
const lookEveryMs = 100;
const timeoutMs = 60_000;

type Host = Pick<HostAccess, 'run' | 'clock'>;

export interface SealedCopyOptions {
  readonly host: Host;
  readonly service: Pick<ManifestService, 'name' | 'originalNames' | 'addresses'>;
  /** The texts of all units that will run in it. */
  readonly units: readonly string[];
  readonly databases: DatabaseCopies__Output | null;
  /** Has a backup's files below their full paths. The other paths are copies of the present ones. Default: all are. */
  readonly restored?: string;
  /** See `Seal`. */
  readonly yields: boolean;
  readonly redactor: () => Redactor;
  /** Makes everything reject with its reason. */
  readonly signal: AbortSignal;
}

/** A unit to run in a copy. */
export interface Program extends Partial<Pick<Seal, 'formerFiles'>> {
  readonly unit: string;
  /** Where it serves, and how long it may take to get there. Absent: it runs to its end. */
  readonly serves?: { readonly port: number; readonly deadlineMs: number };
}

/** A program in a copy, with a network of its own. */
export interface SealedProgram {
  /** Why it didn't start or succeed. Absent: it did. */
  readonly failure?: string;
  /** The Unix socket that leads to its port. */
  readonly socket: string;
  /** Whether it has tried to reach something that the copy lacks. */
  reachedOut(): Promise<boolean>;
  /** Its last lines, without secrets. */
  output(): Promise<string>;
  stop(): Promise<void>;
}

/** Runs an application's own units on copies of its files and databases. They reach nothing else, and only the agent reaches them. */
export class SealedCopy {
  readonly #options: SealedCopyOptions;
  readonly #id = randomBytes(6).toString('hex');
  readonly #directory = `${copiesDirectory}/${this.#id}`;
  readonly #links = new Map<string, Server>();
  readonly #programs = new Map<string, Sealable>();
  #files: ReadonlyMap<string, string> = new Map();
  #started = 0;
  #isLinkBroken = false;

  private constructor(options: SealedCopyOptions) {
    this.#options = options;
  }

  /** Makes a copy for `work`, and removes it afterwards. Throws NotTried. */
  static async use<T>(options: SealedCopyOptions, work: (copy: SealedCopy) => Promise<T>): Promise<T> {
    const copy = new SealedCopy(options);
    try {
      await copy.#open();
      return await work(copy);
    } finally {
      for (const link of copy.#links.values()) link.close();
      await removeSealedCopies(options.host, copy.#id);
    }
  }

  /** Resolves when it has ended, or serves. Throws NotTried. */
  async start({ unit, serves, formerFiles = new Map() }: Program): Promise<SealedProgram> {
    const { host, yields, signal } = this.#options;
    const name = `${prefix}${this.#id}-${++this.#started}`;
    const socket = `${this.#directory}/${this.#started}`;
    const program = this.#programs.get(unit);
    if (program === undefined) throw new Error("the copy wasn't made for this unit");
    const port = serves ? program.port(serves.port) : 0;
    const relayPid = await this.#startRelay(`${name}-network`, socket, port);
    const sockets = socketPaths(await readFile('/proc/net/unix', 'utf8'));
    const seal = { relayPid, copies: this.#files, formerFiles, sockets, yields };
    const { code } = await this.#startUnit(name, program.sealed(seal));
    signal.throwIfAborted();
    const failure =
      code === 0
        ? serves && (await this.#awaitPort(name, relayPid, { ...serves, port }))
        : await this.#failureOf(name);
    return {
      ...(failure && { failure }),
      socket,
      reachedOut: async () => this.#isLinkBroken || reachedOut(relayPid),
      output: () => this.#outputOf(name),
      stop: async () => void (await host.run(['systemctl', 'stop', name, `${name}-network`], { timeoutMs })),
    };
  }

  async #open(): Promise<void> {
    const { host, service, units, databases, restored } = this.#options;
    for (const unit of units)
      this.#programs.set(unit, await sealable(unit, originalNameIn(service), host.run));
    if (freemem() < 2 * writableMebibytes * 2 ** 20)
      throw new NotTried('its node has too little free memory');
    await mkdir(this.#directory, { recursive: true, mode: 0o700 });
    const paths = firstOfEach(
      [...this.#programs.values()].flatMap((one) => one.paths),
      ({ key }) => key,
    ).map((one) =>
      restored !== undefined && one.path !== '' && existsSync(restored + one.path)
        ? { ...one, path: restored + one.path }
        : one,
    );
    this.#files = await mountCopies(host.run, `${this.#directory}/files`, paths);
    const failed = (): void => {
      this.#isLinkBroken = true;
    };
    for (const proxy of localProxies(service)) {
      if (!databases?.services.includes(proxy.service)) continue;
      const path = `${this.#directory}/${proxy.host}`;
      this.#links.set(proxy.host, await linkDatabase(proxy, databases.token, path, failed));
    }
  }

  /** systemd finds a unit with a new name without a reload. */
  async #startUnit(name: string, text: string): ReturnType<Host['run']> {
    const { host, signal } = this.#options;
    await writeFile(`${unitDirectory}/${name}.service`, text);
    return host.run(['systemctl', 'start', name], { timeoutMs: longestSeconds * 1000, signal });
  }

  async #startRelay(name: string, entrance: string, port: number): Promise<number> {
    const { host, signal } = this.#options;
    const proxies = [...this.#links.keys()];
    await this.#startUnit(name, relayUnit({ entrance, port, proxies, directory: this.#directory }));
    for (;;) {
      signal.throwIfAborted();
      const { mainPid } = await showActivity(host.run, `${name}.service`);
      if (mainPid !== null && !existsSync(entrance)) await host.clock.sleep(lookEveryMs / 4, signal);
      else if (mainPid !== null && (await networkOf(mainPid)) !== (await networkOf(process.pid)))
        return mainPid;
      else throw new NotTried("its node can't make a network namespace");
    }
  }

  async #awaitPort(
    name: string,
    relayPid: number,
    { port, deadlineMs }: NonNullable<Program['serves']>,
  ): Promise<string | undefined> {
    const { host, signal } = this.#options;
    for (const end = host.clock.elapsed() + deadlineMs; !(await isListening(relayPid, port));) {
      if ((await showActivity(host.run, `${name}.service`)).active !== 'active') return this.#failureOf(name);
      if (host.clock.elapsed() > end) return `it didn't open port ${port} within ${deadlineMs / 1000} s`;
      await host.clock.sleep(lookEveryMs, signal);
      signal.throwIfAborted();
    }
    return undefined;
  }

  async #failureOf(name: string): Promise<string> {
    const command = ['systemctl', 'show', '--property=Result,ExecMainStatus', name];
    const { lines } = await this.#options.host.run(command, { timeoutMs });
    const { Result = '', ExecMainStatus } = Object.fromEntries(lines.map((line) => line.split('=')));
    const failure = failureOfUnit(Result, Number(ExecMainStatus));
    if (failure !== undefined) return failure;
    throw new NotTried(
      `it can't start in a copy: ${(await this.#outputOf(name)).split('\n').at(-1) || Result}`,
    );
  }

  async #outputOf(name: string): Promise<string> {
    const { host, redactor } = this.#options;
    await host.run(['journalctl', '--sync'], { timeoutMs });
    const command = ['journalctl', '--identifier', name, '--output=cat', '--quiet'];
    return redactor().text(withShortTraces((await host.run(command, { timeoutMs })).lines).join('\n'));
  }
}

const networkOf = (pid: number): Promise<string> => readlink(`/proc/${pid}/ns/net`);

/** Removes the copy with this id. Default: all that an earlier agent has left. */
export async function removeSealedCopies({ run }: Host, id: string = ''): Promise<void> {
  if (!existsSync(`${copiesDirectory}/${id}`)) return;
  const units = (await readdir(unitDirectory)).filter((name) => name.startsWith(prefix + id));
  for (const verb of units.length > 0 ? ['stop', 'reset-failed'] : [])
    await run(['systemctl', verb, ...units], { timeoutMs });
  for (const name of units) await rm(`${unitDirectory}/${name}`, { force: true });
  await removeCopies(run, `${copiesDirectory}/${id || '*'}`);
}
