import {
  debianArchitecture,
  formatBytes,
  ownPlatform,
  type PackageView,
  type Platform,
  readRepository,
  repositoryDirectory,
  ShoalError,
  type StoredPackage,
} from '@shoal/common';
import type { Command } from 'commander';
import { readSources, withDownloaded } from '../../tasks/packages/apt-download.js';
import { addPackages, removePackages } from '../../tasks/packages/change-repository.js';
import { interruptible, noteOtherControllers, ownsRepository } from '../../tasks/packages/locked-change.js';
import { type WantedFlags, wantedPackages } from '../../tasks/packages/wanted.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { confirm } from '../../terminal/output/confirm.js';
import { formatTable } from '../../terminal/output/table.js';

interface PlaceFlags extends Partial<Platform> {
  readonly dir?: string;
}

interface FetchFlags extends PlaceFlags, WantedFlags {
  readonly sources?: string;
  readonly dryRun?: boolean;
}

function matching(pattern: RegExp, example: string, text: string): string {
  if (pattern.test(text)) return text;
  throw new ShoalError('argument-invalid', `Expected a value like ${example}, found "${text}"`);
}

function withPlace(command: Command): Command {
  return command
    .option('--system <name>', "Choose the nodes' distribution and release, e.g. debian-12", (text) =>
      matching(/^[a-z][a-z0-9._-]*-[a-z0-9.]+$/, 'debian-12 or ubuntu-24.04', text),
    )
    .option('--architecture <name>', "Choose the nodes' CPU architecture, e.g. arm64", (text) =>
      matching(/^[a-z0-9]+$/, 'amd64 or arm64', debianArchitecture(text)),
    )
    .option('--dir <folder>', "Use this folder instead of the controller's repository");
}

async function platformOf({ system, architecture }: PlaceFlags): Promise<Platform> {
  const own = await ownPlatform();
  return { system: system ?? own.system, architecture: architecture ?? own.architecture };
}

function fits(
  one: Pick<PackageView, 'system' | 'architecture'>,
  { system, architecture }: PlaceFlags,
): boolean {
  return (system ?? one.system) === one.system && (architecture ?? one.architecture) === one.architecture;
}

async function directoryToChange(context: CommandContext, { dir }: PlaceFlags): Promise<string> {
  if (dir !== undefined) return dir;
  if (await ownsRepository(context)) return repositoryDirectory;
  throw new ShoalError(
    'package-command-impossible',
    "Only root on the controller's host can change its packages",
    {
      hint: 'Run it there with sudo. Or use --dir FOLDER here, copy the folder, and run there: sudo shoal package add FOLDER',
    },
  );
}

function viewOf({ control: _control, ...one }: StoredPackage): PackageView {
  return { ...one, origin: 'added' };
}

function summary(packages: readonly PackageView[]): string {
  const size = formatBytes(packages.reduce((sum, one) => sum + one.bytes, 0));
  const platforms = new Set(
    packages.map((one) => `${one.system ?? `.${one.format}`} on ${one.architecture}`),
  );
  return `${packages.length} ${packages.length === 1 ? 'package' : 'packages'} (${size}) for ${[...platforms].join(', ')}`;
}

async function add(context: CommandContext, paths: readonly string[], flags: PlaceFlags): Promise<void> {
  const added = await addPackages(paths, await directoryToChange(context, flags), {
    platform: await platformOf(flags),
    signal: context.interrupted,
    onChecked: ({ file }, count, total) => context.progress(() => `Checked ${count}/${total} ${file}\n`),
  });
  context.show(added.map(viewOf), (packages) => `Added ${summary(packages)}.\n`);
  if (flags.dir === undefined) return await noteOtherControllers(context, 'packages');
  context.progress(
    () => `Copy ${flags.dir} to the controller's host, and run there: sudo shoal package add FOLDER\n`,
  );
}

async function fetchPackages(context: CommandContext, names: string[], flags: FetchFlags): Promise<void> {
  const wanted = await wantedPackages(context, names, flags);
  if (flags.dryRun) return context.show(wanted, () => `${wanted.join('\n')}\n`);
  const { system, architecture } = await platformOf(flags);
  const own = await ownPlatform();
  if (system !== own.system && flags.sources === undefined) {
    throw new ShoalError(
      'argument-invalid',
      `This computer's apt sources are for ${own.system}, not for ${system}`,
      {
        hint: `Name a file with the sources of ${system}: --sources FILE`,
      },
    );
  }
  // Refuses before the download.
  await directoryToChange(context, flags);
  const sources = flags.sources === undefined ? undefined : await readSources(flags.sources);
  const onProgress = (line: string) => context.progress(() => `${line}\n`);
  onProgress(`Fetching for ${system} on ${architecture}, with all dependencies: ${wanted.join(' ')}`);
  const download = { wanted, architecture, sources, onProgress, signal: context.interrupted };
  await withDownloaded(download, (files) => add(context, files, flags));
}

async function list(context: CommandContext, flags: PlaceFlags): Promise<void> {
  const all =
    flags.dir === undefined
      ? (await context.withClient((client) => client.call('package.list', {}))).packages
      : (await readRepository(flags.dir)).map(viewOf);
  const key = (one: PackageView) => `${one.system ?? ''} ${one.architecture} ${one.name} ${one.version}`;
  const packages = all.filter((one) => fits(one, flags)).sort((a, b) => (key(a) < key(b) ? -1 : 1));
  context.show(packages, () =>
    formatTable(packages, [
      { heading: 'NAME', cell: (one) => one.name },
      { heading: 'VERSION', cell: (one) => one.version },
      { heading: 'SYSTEM', cell: (one) => one.system ?? `any (.${one.format})` },
      { heading: 'PROCESSOR', cell: (one) => one.architecture },
      { heading: 'SIZE', cell: (one) => formatBytes(one.bytes), right: true },
      { heading: 'ORIGIN', cell: (one) => one.origin },
    ]),
  );
}

async function remove(
  context: CommandContext,
  words: string[],
  flags: PlaceFlags & { readonly all?: boolean; readonly yes?: boolean },
): Promise<void> {
  if (flags.all ? words.length > 0 : words.length === 0)
    throw new ShoalError('argument-invalid', 'Expected either names of packages or --all');
  const directory = await directoryToChange(context, flags);
  const isNamed = (one: StoredPackage, word: string) =>
    word === one.name || word === `${one.name}=${one.version}`;
  const choose = (all: readonly StoredPackage[]) =>
    all.filter((one) => fits(one, flags) && (flags.all || words.some((word) => isNamed(one, word))));
  const chosen = choose(await readRepository(directory));
  const unknown = words.filter((word) => !chosen.some((one) => isNamed(one, word)));
  if (unknown.length > 0) {
    throw new ShoalError('package-missing', `No such added package: ${unknown.join(', ')}`, {
      hint: 'Nothing was removed. To list the packages: shoal package ls',
    });
  }
  if (chosen.length === 0) return context.show([], () => 'Nothing to remove.\n');
  if (flags.all && !flags.yes) await confirm(`Remove ${summary(chosen.map(viewOf))}?`);
  context.show(
    (await removePackages(directory, choose)).map(viewOf),
    (packages) => `Removed ${summary(packages)}.\n`,
  );
  if (flags.dir === undefined) await noteOtherControllers(context, 'packages');
}

/** `shoal package`. */
export function addPackageCommands(program: Command): void {
  const command = program.command('package').description('Serve packages to hosts without internet');
  withPlace(command.command('fetch'))
    .description(
      'Download packages with all their dependencies. By default, they are for the same system and architecture as this computer.',
    )
    .argument('[package...]', "NAME or NAME=VERSION (default: what the cluster's spec needs)")
    .option('--spec <file>', 'Fetch what this spec needs')
    .option(
      '--blueprint <name>',
      'Fetch what this blueprint or ./folder needs; can be repeated',
      (name, names: string[] = []) => [...names, name],
    )
    .option('--sources <file>', "Use these apt sources instead of this computer's")
    .option('--dry-run', 'List the packages without their dependencies, and fetch nothing')
    .action(interruptible(fetchPackages));
  withPlace(command.command('add'))
    .description("Add packages to those that the controller serves. Run it as root on the controller's host.")
    .argument('<file...>', '.deb files, Shoal\'s own .rpm files, or folders from "shoal package fetch --dir"')
    .action(interruptible(add));
  withPlace(command.command('ls'))
    .description('List the packages that the controller serves')
    .action(action(list));
  withPlace(command.command('rm'))
    .description('Stop serving packages; they stay installed on the nodes')
    .argument('[package...]', 'NAME or NAME=VERSION')
    .option('--all', 'Remove all added packages; --system and --architecture narrow the selection')
    .option('-y, --yes', "Don't ask for confirmation")
    .action(action(remove));
}
