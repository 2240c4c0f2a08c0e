import { chmod, mkdir, readFile, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  coded,
  messageOf,
  parseAddress,
  portIn,
  SerialQueue,
  sha256,
  splitPem,
  writeFileAtomic,
} from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import { fetchText } from '../../observe/host/service-metrics.js';
import { changeUnit } from '../../supervise/systemctl.js';
import type { HostAccess } from '../context/host-access.js';
import { mustRun } from '../context/step-handler.js';
import type { TemplateFacts } from '../model/facts.js';
import type { CallLink } from '../model/rendered.js';
import { callsStatus, callsUnit } from './call-links.js';
import { type CallPools, poolKey, targetOf } from './call-pools.js';
import { type ConfiguredLink, callsConfig, poolOf, poolsFile } from './calls-config.js';
import { backupWeight } from './calls-program.js';
import { CallsStatus } from './calls-status.js';
import { type ListedPool, membersFile } from './members-file.js';

export interface CallProxyDeps {
  readonly host: Pick<HostAccess, 'run' | 'clock'>;
  readonly facts: () => TemplateFacts;
  /** The CA of the services' certificates as PEM; empty: unknown. */
  readonly clusterCa: () => string;
  readonly directoryOf: (unit: string) => string;
}

/** In milliseconds. */
const [statusTimeoutMs, reloadTimeoutMs, commandTimeoutMs] = [2000, 10_000, 30_000];
const longestStatusBytes = 16 * 1024 * 1024;
const leastPlaces = 4;

/** Writes the files of one caller's proxy, and reloads it when they need that. */
export class CallProxy {
  links: readonly CallLink[] = [];
  /** How many servers each pool has. It only grows, because a change needs a reload. */
  places: Readonly<Record<string, number>> = {};
  readonly unit: string;
  /** Its original name. */
  readonly caller: string;
  readonly #directory: string;
  readonly #deps: CallProxyDeps;
  /** Members don't wait for a reload. */
  readonly #members = new SerialQueue();
  readonly #config = new SerialQueue();
  #containerNetworks: string[] | undefined;

  constructor(caller: string, deps: CallProxyDeps) {
    this.caller = caller;
    this.unit = callsUnit(caller);
    this.#directory = deps.directoryOf(this.unit);
    this.#deps = deps;
  }

  /** Makes room for these pools, and for a member that replaces one. Returns whether that needs `configure`. */
  grow(pools: CallPools): boolean {
    const before = this.places;
    const placesOf = (link: CallLink): number => {
      const needed = 2 ** Math.ceil(Math.log2((pools[poolKey(link)]?.instances.length ?? 0) + 1));
      return Math.max(leastPlaces, needed, before[poolOf(link)] ?? 0);
    };
    this.places = Object.fromEntries(this.links.map((link) => [poolOf(link), placesOf(link)]));
    return Object.entries(this.places).some(([pool, places]) => places !== before[pool]);
  }

  /** Resolves when the proxy uses these pools, or will start with them. */
  follow(pools: CallPools): Promise<void> {
    const listed = this.links.map((link): ListedPool => {
      const { instances = [], heldUntil = 0 } = pools[poolKey(link)] ?? {};
      const members = instances.map((one) => ({
        host: parseAddress(one.address, 0).host,
        port: portIn(targetOf(link), one),
        words: link.preferSite && one.isBackup ? [`weight=${backupWeight}`] : [],
      }));
      return { name: poolOf(link), words: heldUntil ? [`held=${heldUntil}`] : [], members };
    });
    return this.#members.run(async () => {
      if (await this.#write(poolsFile, membersFile(listed))) await this.status();
    });
  }

  /** Also makes the proxy read its members. Undefined: it doesn't answer. */
  status(): Promise<CallsStatus | undefined> {
    const url = `http://${callsStatus(this.caller)}/;csv;no-maint`;
    return fetchText(url, statusTimeoutMs, longestStatusBytes).then(
      (page) => new CallsStatus(page),
      () => undefined,
    );
  }

  /**
   * Resolves with the status of a proxy that has all links; undefined: it doesn't answer. A link that is gone needs no
   * reload, because it has no members. Throws StepError.
   */
  configure(): Promise<CallsStatus | undefined> {
    return this.#config.run(async () => {
      const { run, clock } = this.#deps.host;
      const frontends = await this.#writeConfig();
      let status = await this.status();
      if (status === undefined || status.hasFrontends(frontends)) return status;
      await changeUnit(run, 'reload', `${this.unit}.service`);
      for (const end = clock.elapsed() + reloadTimeoutMs; clock.elapsed() < end; await clock.sleep(100)) {
        status = await this.status();
        if (status?.hasFrontends(frontends)) return status;
      }
      throw notReady(`its local proxy didn't reload. On the node, see: journalctl -u ${this.unit}`);
    });
  }

  async remove(): Promise<void> {
    await Promise.all([this.#members.idle(), this.#config.idle()]);
    await rm(this.#directory, { recursive: true, force: true });
  }

  async #writeConfig(): Promise<readonly string[]> {
    const links = await Promise.all(this.links.map((link) => this.#configured(link)));
    const { files, frontends } = callsConfig(links, callsStatus(this.caller), `/run/${this.unit}`);
    const { 'haproxy.cfg': config = '', ...others } = files;
    for (const [name, content] of Object.entries(others)) await this.#write(name, content);
    if ((await this.#read('haproxy.cfg')) === config) return frontends;
    // The proxy must be able to start at any time.
    await this.#write('staged.cfg', config);
    const options = { directory: this.#directory, timeoutMs: commandTimeoutMs };
    await mustRun(this.#deps.host.run, ['haproxy', '-c', '-f', 'staged.cfg'], options);
    await rename(join(this.#directory, 'staged.cfg'), join(this.#directory, 'haproxy.cfg'));
    return frontends;
  }

  async #configured(link: CallLink): Promise<ConfiguredLink> {
    return {
      ...link,
      places: this.places[poolOf(link)] ?? leastPlaces,
      ...(link.tls && { caFile: await this.#caFile(link.service, link.tls.ca) }),
      ...(link.bridged && { clients: await this.#networks() }),
    };
  }

  /** A copy, since the proxy has no rights. Its name changes with it, which causes a reload. */
  async #caFile(service: string, ca = 'system'): Promise<string> {
    const { facts, clusterCa } = this.#deps;
    if (ca === 'system')
      return facts().facts['osFamily'] === 'redhat'
        ? '/etc/pki/tls/certs/ca-bundle.crt'
        : '/etc/ssl/certs/ca-certificates.crt';
    const refuse = (cause: string): never => {
      throw notReady(`its calls to ${service} can't be verified with the CA "${ca}": ${cause}`);
    };
    const text =
      ca === 'cluster' ? clusterCa() : await readFile(ca, 'utf8').catch((e) => refuse(messageOf(e)));
    // The file may also have a key.
    const found = splitPem(text);
    if (found.length === 0) refuse('it has no certificate in PEM');
    const pem = `${found.join('\n')}\n`;
    const name = `ca-${sha256(pem).slice(0, 12)}.pem`;
    await this.#write(name, pem);
    return name;
  }

  async #networks(): Promise<string[]> {
    const command = ['podman', 'network', 'inspect', 'podman'];
    if (this.#containerNetworks === undefined) {
      const { code, lines } = await this.#deps.host.run(command, { timeoutMs: commandTimeoutMs });
      const found = lines.flatMap((line) => /"subnet": "([\w.:/]+)"/.exec(line)?.[1] ?? []);
      if (code !== 0 || found.length === 0) throw notReady(`"${command.join(' ')}" shows no subnet`);
      this.#containerNetworks = found;
    }
    return this.#containerNetworks;
  }

  #read(name: string): Promise<string | undefined> {
    return readFile(join(this.#directory, name), 'utf8').catch(() => undefined);
  }

  /** Resolves with whether the file was different. */
  async #write(name: string, content: string): Promise<boolean> {
    if ((await this.#read(name)) === content) return false;
    // The agent's umask may be stricter.
    const made = await mkdir(this.#directory, { recursive: true });
    if (made !== undefined) for (const path of [made, this.#directory]) await chmod(path, 0o755);
    await writeFileAtomic(join(this.#directory, name), content, { mode: 0o644 });
    return true;
  }
}

export function notReady(detail: string): StepError {
  return new StepError(coded('proxy-not-ready', { detail }));
}
