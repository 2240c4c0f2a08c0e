import { lstat, readlink } from 'node:fs/promises';
import { basename } from 'node:path';
import {
  type AdoptableProgram,
  type AdoptedMonitoring,
  adoptablePrograms,
  type FoundProgram,
  listed,
  messageOf,
} from '@shoal/common';
import { readStat } from '../../host/proc-stat.js';
import { StepError } from '../../host/step-error.js';
import { controlGroupOf } from '../../supervise/control-group.js';
import { probeHealth } from '../context/health.js';
import type { HostAccess } from '../context/host-access.js';
import { isAsPackaged } from '../existing/package-files.js';
import type { AdoptedFile } from '../model/rendered.js';
import { toCarried } from './carried-file.js';
import { ConfigFiles } from './config-files.js';
import { executableOf, programs, type RunningUnit, runningUnit } from './running-unit.js';
import { loadedAt, processIds } from './workers.js';

const mostProbes = 8;
/** Tables that stay with nginx's package, unless somebody changed them. */
const standardFile = /\/(mime\.types|\w+_params|fastcgi\.conf)$/;

/** Finds the adoptable programs that run on this host, outside of containers, and reads their configuration. */
export async function findPrograms(host: HostAccess): Promise<readonly FoundProgram[]> {
  if (host.supervisor.kind !== 'systemd') throw new StepError('its agent must use the supervisor systemd');
  const namespaceOf = (pid: number) => readlink(`/proc/${pid}/ns/pid`).catch(() => '');
  const own = await namespaceOf(process.pid);
  const found = new Map<string, FoundProgram>();
  for (const pid of processIds()) {
    const executable = await executableOf(pid);
    const program = adoptablePrograms.find((name) => name === basename(executable));
    if (program === undefined || (await namespaceOf(pid)) !== own) continue;
    if ((await executableOf(readStat(pid)?.parent ?? 0)) === executable) continue;
    const unit = /[^/]+\.service$/.exec(await controlGroupOf(pid))?.[0] ?? '';
    const key = `${program} ${unit}`;
    if (!found.has(key)) found.set(key, await examine(program, unit, pid, host));
  }
  return [...found].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, program]) => program);
}

async function examine(
  program: AdoptableProgram,
  unit: string,
  pid: number,
  { run, state, supervisor }: HostAccess,
): Promise<FoundProgram> {
  const nothing = { program, unit, problem: '', files: {}, secrets: {}, monitoring: {}, warnings: [] };
  try {
    for (const service of state.current.services) {
      if (service.supervised && (await supervisor.owns(service.process, pid)))
        return { ...nothing, service: service.name };
    }
    const running = unit === '' ? undefined : await runningUnit(program, unit, run);
    if (running === undefined) throw new StepError(`Process ${pid} isn't the main process of a systemd unit`);
    await running.validate('Its configuration on disk');
    const read = new ConfigFiles();
    const monitoring = await keepWorking(await programs[program].read(running, read));
    const carried: AdoptedFile[] = [];
    for (const file of read.all) {
      if (!standardFile.test(file.path) || !(await isAsPackaged(file.path, run))) carried.push(file);
    }
    const secrets = {};
    const files = Object.fromEntries(carried.map((file) => [file.path, toCarried(file, secrets)]));
    return {
      ...nothing,
      files,
      secrets,
      monitoring,
      warnings: await warningsOf(unit, running, carried, monitoring),
    };
  } catch (thrown) {
    return { ...nothing, problem: messageOf(thrown) };
  }
}

/** Keeps the checks that succeed now. */
async function keepWorking({ health, probes = [], ...logs }: AdoptedMonitoring): Promise<AdoptedMonitoring> {
  const works = async (url: string) => (await probeHealth({ url, timeoutMs: 2000 })).healthy;
  if (health === undefined || !(await works(health))) return logs;
  const results = await Promise.all(probes.slice(0, mostProbes).map(works));
  return { health, probes: probes.filter((_, index) => results[index]), ...logs };
}

async function warningsOf(
  unit: string,
  running: RunningUnit,
  files: readonly AdoptedFile[],
  { health }: AdoptedMonitoring,
): Promise<string[]> {
  // The start of a process is only known to some ticks.
  const loaded = loadedAt(running.pid) + 100;
  const newer: string[] = [];
  for (const { path } of files) if ((await lstat(path)).mtimeMs > loaded) newer.push(path);
  const closed = files.filter((file) => 'mode' in file && (file.mode & 0o004) === 0).map(({ path }) => path);
  return [
    newer.length > 0 &&
      `${listed(newer, 5)} changed after ${unit} loaded its configuration. The spec gets what is on disk, which takes effect with the next change.`,
    closed.length > 0 &&
      `Access to ${listed(closed, 5)} is restricted on the host, but every user of Shoal can read the spec. Check that no secret is left in it.`,
    health === undefined &&
      `No HTTP port of ${unit} was found, so only its process is monitored. To check more, set the parameter health.`,
    !running.canReload && `${unit} can't reload, so later changes restart it.`,
  ].filter((warning) => warning !== false);
}
