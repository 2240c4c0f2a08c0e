import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { PassingError } from '../../host/step-error.js';
import { testContext } from './context.test.support.js';
import type { ControllerPackages } from './controller-packages.js';
import { chooseSource, sourceOf } from './controller-source.js';
import { packageHandler } from './package.js';

const skip = !existsSync('/usr/bin/apt-get') && 'needs apt';
const directory = join(t.testdir(), 'with space');
const step = { type: 'package', id: 'package', name: 'test-web' } as const;

function offer(name: string, version: string, depends = 'dpkg') {
  const control = `Package: ${name}\nVersion: ${version}\nArchitecture: all\nDepends: ${depends}`;
  return { name, version, control, bytes: 1, sha256: version.repeat(64) };
}

const offered = [
  offer('test-web', '1', 'test-absent'),
  offer('test-web', '2', 'test-lib'),
  offer('test-lib', '1'),
  offer('test-other', '1'),
];

/** apt really resolves the packages. The installation is replaced by one that finds no source. */
function host(packages: Partial<ControllerPackages> = {}) {
  const [downloads, output]: [string[], string[]] = [[], []];
  const context = testContext({
    directory,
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
      ...packages,
    },
  });
  return { context, downloads, output };
}

t.test('only what the host lacks is downloaded', { skip }, async (t) => {
  const { context, downloads } = host();
  await chooseSource(step, context);
  t.same(downloads, ['test-web=2', 'test-lib=1']);
  t.same((await packageHandler.prepareUndo(step, context)).added, ['test-lib', 'test-web']);
});

t.test("without a dependency or the version, the host's sources are used", { skip }, async (t) => {
  for (const [version, why] of [
    ['1', /Depends: test-absent/],
    ['3', /was not found/],
  ] as const) {
    const { context, output } = host();
    await chooseSource({ ...step, version }, context);
    t.equal(sourceOf(step, context).kind, 'host');
    t.match(output.join('\n'), why);
  }
});

t.test('a step without any source names the remedy, and is retried if the controller is away', async (t) => {
  const cases = [
    [async () => [], { passing: false, message: /shoal package fetch test-web$/ }],
    [() => Promise.reject(new PassingError('away')), { passing: true, message: /unavailable, too/ }],
  ] as const;
  for (const [find, expected] of cases) {
    const { context } = host({ find });
    await chooseSource(step, context);
    await t.rejects(packageHandler.apply(step, { ...context, ask: context.run }), expected);
  }
});

t.test('a full disk is reported, and the downloads are deleted', { skip }, async (t) => {
  const { context } = host({
    download: () => Promise.reject(Object.assign(new Error('full'), { code: 'ENOSPC' })),
  });
  await t.rejects(chooseSource(step, context), { message: /no space left/ });
  t.same(readdirSync(directory), []);
});
