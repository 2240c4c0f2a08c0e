import { readdir, readFile, realpath } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { containerName, type LeftoverView, listed, originalNameIn, ShoalError } from '@shoal/common';
import { failureOf } from '../../host/command.js';
import { isWithin } from '../../host/is-within.js';
import { readMounts } from '../../host/mounts.js';
import { showUnit } from '../../supervise/systemctl.js';
import { copiesDirectory } from '../adopt/keep-original.js';
import type { HostAccess } from '../context/host-access.js';
import { mustRun } from '../context/step-handler.js';
import { removeIfEmpty, statOf } from '../files/disk.js';
import { type PodmanError, podman } from '../images/podman.js';
import type { ConvergeLoop } from '../loop/converge-loop.js';
import type { Claim } from '../model/state.js';
import type { HostRendering } from '../render/host-rendering.js';
import { findUser } from '../steps/accounts.js';
import { forgetMissingClaims, recordedClaims, writableClaims } from '../written/claims.js';
import { classifyLeftovers, type Leftover } from './classify-leftovers.js';

export interface ServiceLeftoversOptions {
  readonly host: HostAccess;
  readonly loop: Pick<ConvergeLoop, 'runJob' | 'lastOffer'>;
  readonly rendering: Pick<HostRendering, 'render'>;
}

/** Time limits for measuring all, and for deleting one, ms. */
const [measureMs, deleteMs] = [15_000, 600_000];

/** Lists and deletes what removed services left on this host, by their original names. Both throw ShoalError and StepError. */
export class ServiceLeftovers {
  readonly #options: ServiceLeftoversOptions;

  constructor(options: ServiceLeftoversOptions) {
    this.#options = options;
  }

  async list(service: string): Promise<LeftoverView[]> {
    const found = await this.#find(service);
    const paths = found.flatMap(({ path, kept }) => (kept === undefined && path) || []);
    const du = ['du', '--summarize', '--one-file-system', '--block-size=1', '--', ...paths];
    const sizes = new Map<string | undefined, number>();
    const onLine = (line: string) => sizes.set(line.split('\t')[1] ?? '', Number.parseInt(line, 10));
    if (paths.length > 0) await this.#options.host.run(du, { timeoutMs: measureMs, onLine });
    return found.map(({ kind, name, path, kept }) => {
      const bytes = sizes.get(path);
      return { kind, name, ...(bytes !== undefined && { bytes }), ...(kept && { kept }) };
    });
  }

  /** Deletes these of the list, or none if one of them isn't deletable. No revision is applied meanwhile. */
  async purge(service: string, names: readonly string[]): Promise<void> {
    const { host, loop } = this.#options;
    await loop.runJob(async () => {
      const chosen = (await this.#find(service)).filter(({ name, kept }) => !kept && names.includes(name));
      const others = names.filter((name) => !chosen.some((one) => one.name === name));
      if (others.length > 0)
        throw refusal(`${listed(others, 3)} can't be deleted now, so nothing was. List it again`);
      try {
        await this.#delete(chosen);
        await removeIfEmpty(host.paths.service(service));
      } finally {
        await forgetMissingClaims(host, false, [service]);
      }
      return undefined;
    });
  }

  async #delete(chosen: readonly Leftover[]): Promise<void> {
    const { run } = this.#options.host;
    // userdel refuses while the user has a process, which may still use the files.
    const [users, others] = [chosen.filter(({ path }) => !path), chosen.filter(({ path }) => path)];
    for (const { kind, name } of [...users, ...others]) {
      const rm = ['rm', '-rf', '--one-file-system', '--'];
      const command = kind === 'user' ? ['userdel'] : kind === 'volume' ? ['podman', 'volume', 'rm'] : rm;
      const result = await run([...command, name], { timeoutMs: deleteMs });
      const failure = failureOf(command[0] ?? '', result, deleteMs);
      if (failure !== undefined) throw refusal(`stopped at ${name}: ${result.lines.at(-1) ?? failure}`);
    }
    if (chosen.some(isUnitFile)) await mustRun(run, ['systemctl', 'daemon-reload'], { timeoutMs: deleteMs });
  }

  async #find(service: string): Promise<ReturnType<typeof classifyLeftovers>> {
    const { host, loop, rendering } = this.#options;
    const { manifest, claims: all = {} } = host.state.current;
    if (!/^[a-z][a-z0-9-]*$/.test(service)) throw refusal(`"${service}" isn't the name of a service`);
    if (
      [manifest, loop.lastOffer?.manifest].some((one) =>
        one?.services.some((entry) => originalNameIn(entry) === service),
      )
    )
      throw refusal(`the node still has ${service}; its removal hasn't been applied there`);
    const claims = Object.fromEntries(Object.entries(all).filter(([name]) => name !== service));
    const directory = host.paths.service(service);
    const own = recordedClaims(service, host.state.current).filter(({ name }) => !isWithin(name, directory));
    const found = await this.#volumes(service);
    const mine = await withWritable([...own, ...(await directoryClaims(directory))]);
    for (const claim of mine) found.push(...(await this.#inspect(claim, mine)));
    for (const { name } of found.filter((one) => one.origin === 'made' && isUnitFile(one))) {
      const unit = basename(name);
      if (/^[^@]+\.service$/.test(unit) && (await showUnit(host.run, unit)).mainPid !== null)
        throw refusal(`${unit} is running. Stop it first`);
    }
    const running = manifest === null ? [] : (await rendering.render(manifest)).services;
    found.sort((a, b) => (a.name < b.name ? -1 : 1));
    return classifyLeftovers(found, { running, claims, mountPoints: mountPoints() });
  }

  async #volumes(service: string): Promise<Leftover[]> {
    const { run, supervisor } = this.#options.host;
    if (supervisor.kind !== 'systemd') return [];
    const text = await podman(['volume', 'ls', '--format', '{{.Name}}\t{{.Mountpoint}}'], run).catch(
      (error: PodmanError) => (error.result?.missing ? '' : Promise.reject(error)),
    );
    return text.split('\n').flatMap((line) => {
      const [name = '', path = ''] = line.split('\t');
      return name.startsWith(`${containerName(service)}_`)
        ? { kind: 'volume', name, path, origin: 'made' }
        : [];
    });
  }

  /** The first of the writable paths below which this user or its group owns anything. In doubt, it does. */
  async #ownedBelow(
    { uid, gid }: { uid: number; gid: number },
    claims: readonly Claim[],
  ): Promise<string | undefined> {
    for (const { name } of claims.filter(({ isWritable }) => isWritable)) {
      if ((await statOf(name)) === undefined) continue;
      const find = [
        'find',
        '-H',
        name,
        '(',
        '-uid',
        `${uid}`,
        '-o',
        '-gid',
        `${gid}`,
        ')',
        '-print',
        '-quit',
      ];
      const { code, lines } = await this.#options.host.run(find, { timeoutMs: measureMs });
      if (code !== 0 || lines.length > 0) return name;
    }
    return undefined;
  }

  async #inspect({ kind, name, origin }: Claim, all: readonly Claim[]): Promise<Leftover[]> {
    if (kind === 'user') {
      const user = await findUser(name, this.#options.host.run);
      const ownsBelow = user && (await this.#ownedBelow(user, all));
      return user === undefined
        ? []
        : [{ kind, name, origin, uid: user.uid, ...(ownsBelow && { ownsBelow }) }];
    }
    const stat = await statOf(name);
    if (stat === undefined) return [];
    const isBehindLink = (await realpath(dirname(name))) !== dirname(name);
    const type = stat.isDirectory() ? 'directory' : stat.isSymbolicLink() ? 'link' : 'file';
    return [{ kind: type, name, origin, path: name, uid: stat.uid, isBehindLink }];
  }
}

/** Adds the writable paths that agents before 0.3.0 didn't record, and leaves out those that another claim covers. */
async function withWritable(claims: readonly Claim[]): Promise<Claim[]> {
  const units = await Promise.all(
    claims.filter(isUnitFile).map(({ name }) => readFile(name, 'utf8').catch(() => '')),
  );
  const others = claims.filter(({ isWritable }) => !isWritable);
  const writable = [
    ...claims.filter(({ isWritable }) => isWritable),
    ...units.flatMap(writableClaims),
  ].filter(
    (one) =>
      !others.some(({ name, origin }) => (origin === 'made' ? isWithin(one.name, name) : one.name === name)),
  );
  return [...others, ...new Map(writable.map((one) => [one.name, one])).values()];
}

/** A service's own directory, except for the copies of the host's files in it. */
async function directoryClaims(directory: string): Promise<Claim[]> {
  const copies = copiesDirectory(directory);
  const paths = (await statOf(copies))
    ? (await readdir(directory)).map((name) => join(directory, name))
    : [directory];
  return paths.map((name) => ({ kind: 'path', name, origin: name === copies ? 'found' : 'made' }));
}

function isUnitFile({ name }: Pick<Leftover, 'name'>): boolean {
  return name.startsWith('/etc/systemd/system/');
}

/** Device numbers wouldn't show a bind mount within one file system. */
function mountPoints(): string[] {
  return readMounts().map(({ path }) => path);
}

function refusal(message: string): ShoalError {
  return new ShoalError('service-request-failed', message);
}
