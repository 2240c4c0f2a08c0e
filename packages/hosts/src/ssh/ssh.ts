import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { ShoalError } from '@shoal/common';
import { Connection } from './connection.js';
import { connectionLost, lastLines, loginFailure } from './failures.js';
import { type HostKey, hostKeyOf, recordKey, unconfirmedKey } from './host-key.js';
import { type Limit, runSsh, within } from './process.js';
import type { Connect, Remote } from './remote.js';
import { createDirectory, knownHostsFiles, quotePath, type SshSettings } from './settings.js';
import { SudoGuard } from './sudo-guard.js';
import { checkDestination, type Target } from './target.js';

/** How to log in to hosts. */
export interface SshOptions extends SshSettings {
  /** Called at each login where sudo asks for a password. Undefined: there is none. */
  readonly sudoPassword?: (target: Target) => Promise<string | undefined>;
  /** Scripts run as the user who logs in, without sudo. */
  readonly asUser?: boolean;
  /** For each stage of a login. Default: one minute. */
  readonly timeoutMs?: number;
}

/** Connects to hosts with the system's OpenSSH client. Close it to end its connections and delete its files. */
export class Ssh {
  readonly #options: SshOptions;
  readonly #connections: Connection[] = [];
  readonly #sudo = new SudoGuard();
  #directory: Promise<string> | undefined;
  #files = 0;
  #closed = false;

  constructor(options: SshOptions = {}) {
    this.#options = options;
  }

  /** False once sudo has refused too many passwords. */
  get mayTryPassword(): boolean {
    return this.#sudo.mayTry;
  }

  /** An unknown host key is trusted only if it has the target's fingerprint. */
  readonly connect: Connect = async (target, signal) => {
    const limit = this.#limit(target, signal);
    try {
      return await this.#logIn(target, limit, false);
    } catch (error) {
      if (ShoalError.from(error).reason !== 'ssh-host-key-unknown') throw error;
    }
    const key = await this.unknownKey(target, signal);
    if (key !== undefined) {
      if (key.fingerprint !== target.fingerprint) throw unconfirmedKey(target, key);
      await this.trust(target, key);
    }
    return await this.#logIn(target, limit, false);
  };

  /** Connects to a known host, and lets ssh ask for a passphrase or password on the terminal. */
  readonly connectWithPrompts: Connect = (target, signal) =>
    this.#logIn(target, { name: target.name, timeoutMs: 300_000, signal }, true);

  /**
   * The host's key, or undefined if it is already known. Sends no credentials to the host.
   * @throws ShoalError `ssh-unreachable`, `ssh-host-key-changed`; `ssh-host-key-unknown` for a jump host
   */
  async unknownKey(target: Target, signal?: AbortSignal): Promise<HostKey | undefined> {
    const limit = this.#limit(target, signal);
    const { args, known } = await this.#resolve(target, limit);
    // ssh writes a new key to the first file, which no login uses.
    const seen = await this.#path(target, `seen-${this.#files++}`);
    const probe = [
      '-oStrictHostKeyChecking=accept-new',
      '-oPreferredAuthentications=none',
      '-oControlPath=none',
    ];
    const ending = await runSsh([...probe, knownHostsOption([seen, ...known]), ...args, 'exit'], limit);
    const [line] = (await readFile(seen, 'utf8').catch(() => '')).split('\n');
    if (line) return hostKeyOf(line);
    const failure = loginFailure(target, ending);
    if (ending.code !== 255 || failure.reason === 'ssh-login-refused') return undefined;
    throw failure;
  }

  /** Trusts a confirmed key from now on, and adds it to the user's `known_hosts` if that is writable. */
  async trust(target: Target, key: HostKey): Promise<void> {
    const [own, users] = (await this.#resolve(target, this.#limit(target))).known;
    await recordKey(own, key);
    if (users !== undefined) await recordKey(users, key).catch(() => {});
  }

  async close(): Promise<void> {
    this.#closed = true;
    await Promise.all(this.#connections.splice(0).map((connection) => connection.close()));
    const directory = await this.#directory?.catch(() => undefined);
    if (directory !== undefined) await rm(directory, { recursive: true, force: true, maxRetries: 3 });
  }

  async #logIn(target: Target, limit: Limit, prompts: boolean): Promise<Remote> {
    const { args, known } = await this.#resolve(target, limit);
    const socket = await this.#path(target, String(this.#files++));
    const connection = new Connection(target, ['-S', socket, knownHostsOption(known), ...args], prompts);
    this.#connections.push(connection);
    try {
      const userId = await within(connection.logIn(), limit);
      if (userId !== 0 && this.#options.asUser !== true)
        await connection.useSudo(limit, this.#sudo, async () => this.#options.sudoPassword?.(target));
      return connection;
    } catch (error) {
      await connection.close();
      throw error;
    }
  }

  /** ssh's arguments up to the host, and the `known_hosts` files for it: this object's own, then the user's. */
  async #resolve(target: Target, limit: Limit): Promise<{ args: string[]; known: [string, ...string[]] }> {
    checkDestination(target);
    const args = [
      ...['-F', await this.#path(target, 'config'), '-oBatchMode=yes', '-oControlPersist=no'],
      ...(target.user === undefined ? [] : ['-l', target.user]),
      ...(target.port === undefined ? [] : ['-p', String(target.port)]),
      ...['--', target.host],
    ];
    const { code, stdout, stderr } = await runSsh(['-G', ...args], limit);
    if (code !== 0)
      throw new ShoalError('ssh-config-invalid', `ssh can't use its configuration: ${lastLines(stderr, 3)}`);
    return { args, known: [await this.#path(target, 'known_hosts'), ...knownHostsFiles(stdout)] };
  }

  async #path(target: Target, name: string): Promise<string> {
    if (this.#closed) throw connectionLost(target);
    this.#directory ??= createDirectory(this.#options);
    return join(await this.#directory, name);
  }

  #limit({ name }: Target, signal?: AbortSignal): Limit {
    return { name, timeoutMs: this.#options.timeoutMs ?? 60_000, signal };
  }
}

function knownHostsOption(files: readonly string[]): string {
  return `-oUserKnownHostsFile=${files.map(quotePath).join(' ')}`;
}
