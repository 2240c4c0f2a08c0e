import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { privateAptOption, setUpPrivateApt } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import t, { type Test } from 'tap';
import { type RunCommand, runCommand } from '../../host/command.js';
import { TransientError } from '../../host/step-error.js';
import type { ControllerPackages } from '../context/controller-packages.js';
import { testContext } from './context.test.support.js';
import { chooseSource, sourceOf } from './controller-source.js';
import { packageHandler } from './package.js';

const skip = needs('apt');
const step = { type: 'package', id: 'package', name: 'test-web' } as const;

function offer(name: string, version: string, depends = '') {
  const control = `Package: ${name}\nVersion: ${version}\nArchitecture: all\nDepends: ${depends}`;
  return { name, version, control, bytes: 1, sha256: version.repeat(64) };
}

const offered = [
  offer('test-web', '1', 'test-absent'),
  offer('test-web', '2', 'test-lib'),
  offer('test-lib', '1'),
  offer('test-other', '1'),
];

/** The packages that a host has, and those that its own source offers. */
type Own = Partial<Record<'installed' | 'source', readonly { control: string }[]>>;

async function ownApt(directory: string, { installed = [], source = [] }: Own): Promise<RunCommand> {
  const write = (name: string, entries: readonly string[]): string => {
    writeFileSync(join(directory, name), entries.join('\n'));
    return join(directory, name);
  };
  write(
    'Packages',
    source.map(({ control }) => `${control}\nFilename: x.deb\nSize: 1\n`),
  );
  const status = installed.map(({ control }) => `${control}\nStatus: install ok installed\n`);
  await setUpPrivateApt(directory, {
    'Dir::State::status': write('status', status),
    'Dir::Etc::sourcelist': write('own.list', [`deb [trusted=yes] ${pathToFileURL(directory).href} ./`]),
    'Dir::Etc::sourceparts': '/dev/null',
    'Dir::Log': directory,
  });
  const ask: RunCommand = ([program = '', ...words], options) =>
    runCommand([program, ...(program === 'apt-get' ? [privateAptOption(directory)] : []), ...words], options);
  await ask(['apt-get', 'update'], { timeoutMs: 60_000 });
  return ask;
}

/** apt really resolves the packages. The installation is replaced by one that finds no source. */
async function host(t: Test, packages: Partial<ControllerPackages> = {}, own: Own = {}) {
  const root = t.testdir();
  const [downloads, output]: [string[], string[]] = [[], []];
  const context = testContext({
    directory: join(root, 'with space'),
    ask: await ownApt(root, own),
    output: (line) => output.push(line),
    run: async () => ({
      code: 100,
      signal: null,
      missing: false,
      timedOut: false,
      lines: ['E: Unable to locate package test-web'],
    }),
    packages: {
      find: async () => offered,
      download: async ({ name, version }) => void downloads.push(`${name}=${version}`),
      downloadImage: async () => {},
      readUpload: () => Promise.reject(new Error('unused')),
      ...packages,
    },
  });
  return { context, downloads, output };
}

t.test('only what the host lacks is downloaded', { skip }, async (t) => {
  const { context, downloads } = await host(t);
  await chooseSource(step, context);
  t.same(downloads, ['test-web=2', 'test-lib=1']);
  t.same((await packageHandler.prepareUndo(step, context)).added, ['test-lib', 'test-web']);
});

t.test("without a dependency or the version, the host's sources are used", { skip }, async (t) => {
  for (const [version, why] of [
    ['1', /Depends: test-absent/],
    ['3', /was not found/],
  ] as const) {
    const { context, output } = await host(t);
    await chooseSource({ ...step, version }, context);
    t.equal(sourceOf(step, context).kind, 'host');
    t.match(output.join('\n'), why);
  }
});

t.test('a step without any source names the remedy, and is retried if the controller is away', async (t) => {
  const cases = [
    [async () => [], { transient: false, message: /shoal package fetch test-web$/ }],
    [() => Promise.reject(new TransientError('away')), { transient: true, message: /unavailable, too/ }],
  ] as const;
  for (const [find, expected] of cases) {
    const { context } = await host(t, { find });
    await chooseSource(step, context);
    await t.rejects(packageHandler.apply(step, { ...context, ask: context.run }), expected);
  }
});

t.test('a full disk is reported, and the downloads are deleted', { skip }, async (t) => {
  const { context } = await host(t, {
    download: () => Promise.reject(Object.assign(new Error('full'), { code: 'ENOSPC' })),
  });
  await t.rejects(chooseSource(step, context), { message: /no space left/ });
  t.same(readdirSync(context.directory), []);
});

t.test('a rollback gets the older version from the controller', { skip }, async (t) => {
  const [older, newer] = [offer('test-web', '1'), offer('test-web', '2')];
  const { context, downloads } = await host(t, { find: async () => [older, newer] }, { installed: [newer] });
  await chooseSource({ ...step, version: '1' }, context);
  t.same(downloads, ['test-web=1']);
});

t.test("a package that is older than in the host's sources gives a warning", { skip }, async (t) => {
  const warnings = async (web: string, library: string) => {
    const source = [offer('test-web', web, 'test-lib'), offer('test-lib', library)];
    const { context, output } = await host(t, {}, { source });
    await chooseSource(step, context);
    t.equal(sourceOf(step, context).kind, 'controller');
    return output.filter((line) => line.startsWith('warning')).join();
  };
  t.match(await warnings('10', '1'), /packages: test-web=10\. .*shoal system-update.*shoal package fetch/);
  t.match(await warnings('2', '1+deb12u1'), 'packages: test-lib=1+deb12u1. ');
  t.equal(await warnings('2~rc1', '1'), '');
});
