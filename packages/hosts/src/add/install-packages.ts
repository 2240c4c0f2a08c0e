import { Readable } from 'node:stream';
import {
  environmentLines,
  type HostCheckView,
  type PackageView,
  proxyVariables,
  ShoalError,
  systemOf,
} from '@shoal/common';
import type { Downloads } from './downloads.js';
import { type HostJob, Retry } from './host-job.js';
import type { AddCluster } from './options.js';
import { cleanScript, copyScript, installScript, measureScript } from './package-scripts.js';

const lockMessage = /locked by .*process|Could not get lock/;

/** The steps `copy` and `install`. Resolves with whether anything was installed. */
export async function installPackages(
  job: HostJob,
  { system, member }: HostCheckView,
  cluster: AddCluster,
  downloads: Downloads,
): Promise<boolean> {
  job.report('copy', 'running');
  if (!system?.format) throw new ShoalError('host-check-failed', 'The host has neither apt nor dnf');
  const { format, architecture } = system;
  const measured = await job.run(measureScript, { args: [format] });
  const installed = new Map(
    [...measured.matchAll(/^installed (\S+) (\S+)$/gm)].map(([, name, version]) => [name, version]),
  );
  const copied = new Set(measured.match(/^[0-9a-f]{64} {2}.+$/gm));
  const needed: PackageView[] = [];
  // A node keeps its version: `shoal upgrade` changes that, and can roll back.
  if (!(member && installed.has('shoal') && installed.has('shoal-agent'))) {
    const offer = await job.ask(() =>
      cluster.call('package.get', { format, architecture, system: systemOf(measured) }),
    );
    needed.push(
      ...offer.dependencies.filter(({ name }) => !installed.has(name)),
      ...offer.packages.filter(({ name, version }) => installed.get(name) !== version),
    );
  }
  await copy(
    job,
    needed.filter(({ file, sha256 }) => !copied.has(`${sha256}  ${file}`)),
    downloads,
  );
  if (needed.length > 0) await install(job, format, needed);
  else job.report('install', 'skipped', `shoal-agent ${installed.get('shoal-agent')} is installed`);
  if (needed.length + copied.size > 0) await job.run(cleanScript);
  return needed.length > 0;
}

async function copy(job: HostJob, packages: readonly PackageView[], downloads: Downloads): Promise<void> {
  if (packages.length === 0) return job.report('copy', 'skipped', 'the host has the packages');
  for (const one of packages) {
    job.output(one.file);
    const parts = await job.ask(() => downloads.get(one));
    await job.run(copyScript, { args: [one.file, one.sha256], input: Readable.from(parts) });
  }
  const total = packages.reduce((sum, { bytes }) => sum + bytes, 0);
  job.report('copy', 'done', `${(total / 2 ** 20).toFixed(1)} MiB, checksums verified`);
}

async function install(job: HostJob, format: 'deb' | 'rpm', packages: readonly PackageView[]): Promise<void> {
  job.report('install', 'running');
  const args = packages.map(({ file }) => `./${file}`);
  // apt or dnf may have to fetch a dependency.
  const { proxy } = job;
  if (proxy) args.unshift(environmentLines(proxyVariables(proxy, proxy.password)));
  const script = `${proxy ? 'set -a; eval "$1"; set +a; shift' : ''}${installScript(format)}`;
  await job.until('the package manager', 'Let that process finish, then add the host again.', async () => {
    let isLocked = false;
    const onLine = (line: string): void => {
      isLocked ||= lockMessage.test(line);
      if (line.startsWith('Waiting for process')) job.report('install', 'waiting', `dnf: ${line}`);
      else if (!isLocked) job.output(line);
    };
    const { code, stdout, stderr } = await job.attempt(script, { args, onLine });
    if (code === 0) return;
    if (isLocked) return new Retry(`apt is in use by ${await lockHolder(job, stdout)}`);
    return await job.fail(`${stdout}\n${stderr}`);
  });
  job.report('install', 'done', packages.map(({ name, version }) => `${name} ${version}`).join(', '));
}

async function lockHolder(job: HostJob, output: string): Promise<string> {
  const pid = /(?:with pid|held by process) (\d+)/.exec(output)?.[1];
  if (pid === undefined) return 'another process';
  const { stdout } = await job.attempt('cat "/proc/$1/comm"', { args: [pid] });
  return `${stdout.trim() || 'another program'} (process ${pid})`;
}
