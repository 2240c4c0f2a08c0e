import { existsSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { diskError, listed, privateAptOption, setUpPrivateApt, writeFileAtomic } from '@shoal/common';
import { type RunCommand, wrapping } from '../../host/command.js';
import { TransientError } from '../../host/step-error.js';
import type { ControllerPackages, OfferedPackage } from '../context/controller-packages.js';
import type { StepContext } from '../context/step-handler.js';
import type { RenderedPackage } from '../model/rendered.js';
import { apt, mustSucceed, simulate, wordOf } from './apt.js';
import { isNewEnough } from './package-verdict.js';

/** Where a step takes its packages from, and commands whose apt-get uses that source. */
export interface PackageSource extends Pick<StepContext, 'ask' | 'run'> {
  /** `host-for-now`: the controller might have the package, but it was unreachable. */
  readonly kind: 'controller' | 'host' | 'host-for-now';
}

/** In the attempt's directory: it is deleted with the attempt, and a restarted agent finds it. */
function directoryOf(step: RenderedPackage, context: StepContext): string {
  return join(context.directory, `apt.${context.service.name}.${step.id}`);
}

/**
 * Chooses a step's source. If the controller has the package, downloads it with the dependencies that this host
 * lacks, as an apt source that only this step uses.
 */
export async function chooseSource(step: RenderedPackage, context: StepContext): Promise<void> {
  const { packages } = context;
  if (packages === undefined) return;
  const directory = directoryOf(step, context);
  try {
    await rm(directory, { recursive: true, force: true });
    await mkdir(directory, { recursive: true, mode: 0o700 });
    const kind = await download(step, packages, context).catch((error: unknown) => {
      if (!(error instanceof TransientError)) throw error;
      context.output(`${error.message}; using this host's apt sources`);
      return 'host-for-now';
    });
    if (kind !== 'host') await writeFileAtomic(join(directory, kind), '');
  } catch (error) {
    await rm(directory, { recursive: true, force: true });
    throw diskError(error, directory);
  }
}

/** The source that `chooseSource` chose. */
export function sourceOf(step: RenderedPackage, context: StepContext): PackageSource {
  const { ask, run } = context;
  const directory = directoryOf(step, context);
  if (existsSync(join(directory, 'controller'))) {
    return { kind: 'controller', ask: using(directory, ask), run: using(directory, run) };
  }
  return { kind: existsSync(join(directory, 'host-for-now')) ? 'host-for-now' : 'host', ask, run };
}

function using(directory: string, run: RunCommand): RunCommand {
  return wrapping(run, (command, options) =>
    run(command[0] === 'apt-get' ? [...command, privateAptOption(directory)] : command, options),
  );
}

async function download(
  step: RenderedPackage,
  packages: ControllerPackages,
  context: StepContext,
): Promise<PackageSource['kind']> {
  const offered = await packages.find(step.name);
  if (offered.length === 0) return 'host';
  const directory = directoryOf(step, context);
  await writeSource(directory, offered);
  const ask = using(directory, context.ask);
  mustSucceed(await apt(['update'], ask), step);
  const { code, lines } = await simulate(step, ask);
  const problems = lines.filter((line) => /^(E:|Remv) |(Depends|Breaks|Conflicts): /.test(line));
  if (code !== 0 || problems.length > 0) {
    for (const line of problems) context.output(line);
    context.output(
      `the controller's packages aren't enough for ${wordOf(step)}; using this host's apt sources`,
    );
    return 'host';
  }
  const planned = plannedVersions(lines);
  const version = planned.get(step.name);
  if (version !== undefined && !isNewEnough(version, step)) return 'host';
  const needed = offered.filter((one) => planned.get(one.name) === one.version);
  for (const [index, one] of needed.entries()) {
    context.output(
      `downloading ${one.name} ${one.version} from the controller (${index + 1} of ${needed.length})`,
    );
    await packages.download(one, join(directory, fileOf(one)), context.signal);
  }
  await warnIfOutdated(step, needed, context);
  return 'controller';
}

/** By name, from lines such as `Inst nginx [1.18] (1.22 Debian [amd64])`. */
function plannedVersions(lines: readonly string[]): Map<string, string> {
  const found = lines.join('\n').matchAll(/^Inst (\S+) (?:\[\S+\] )?\((\S+)/gm);
  return new Map([...found].map(([, name = '', version = '']) => [name, version]));
}

/** Uses the lists that the host already has, because its sources may be unreachable. */
async function warnIfOutdated(
  step: RenderedPackage,
  needed: readonly OfferedPackage[],
  context: StepContext,
): Promise<void> {
  const own = plannedVersions((await simulate(step, context.ask)).lines);
  const newer: string[] = [];
  for (const { name, version } of needed) {
    const other = own.get(name) ?? version;
    if (other === version) continue;
    const { code } = await context.ask(['dpkg', '--compare-versions', other, 'gt', version], {
      timeoutMs: 60_000,
    });
    if (code === 0) newer.push(wordOf({ name, version: other }));
  }
  if (newer.length === 0) return;
  context.output(
    `warning: this host's apt sources have newer packages: ${listed(newer, 3)}. The controller's may lack security fixes. Run "shoal system-update", and "shoal package fetch" on the controller's host`,
  );
}

function fileOf({ name, sha256 }: OfferedPackage): string {
  return `${name}_${sha256.slice(0, 12)}.deb`;
}

/** The source needs no signature: its list came over the link, and only root can write here. */
async function writeSource(directory: string, offered: readonly OfferedPackage[]): Promise<void> {
  const entries = offered.map(
    (one) => `${one.control}\nFilename: ./${fileOf(one)}\nSize: ${one.bytes}\nSHA256: ${one.sha256}\n\n`,
  );
  await writeFile(join(directory, 'Packages'), entries.join(''));
  const list = join(directory, 'sources.list');
  await writeFile(list, `deb [trusted=yes] ${pathToFileURL(directory).href} ./\n`);
  await setUpPrivateApt(directory, {
    'Dir::Etc::sourcelist': list,
    'Dir::Etc::sourceparts': '/dev/null',
    'APT::Default-Release': '',
    // apt's own user can't enter the agent's directory.
    'APT::Sandbox::User': 'root',
  });
}
