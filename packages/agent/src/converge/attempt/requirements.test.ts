import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { PackageStep, Step } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import t, { type Test } from 'tap';
import { TransientError } from '../../host/step-error.js';
import type { ControllerPackages } from '../context/controller-packages.js';
import { testContext } from '../steps/context.test.support.js';
import { packageHandler } from '../steps/package.js';
import { manifestOf, notesOf, startHost, toyService } from '../testing/harness.test.support.js';
import { OwnApt } from '../testing/own-apt.test.support.js';
import { hostSnapshot } from '../testing/own-etc.test.support.js';

const skip = needs('apt');

function wants(name: string, more: Partial<PackageStep> = {}): PackageStep {
  return { type: 'package', id: name, name, ...more };
}

async function setUp(t: Test, find?: ControllerPackages['find']) {
  const directory = t.testdir();
  const apt = new OwnApt(directory);
  const packages = find && ({ find } as ControllerPackages);
  const host = await startHost(t, { dataDir: join(directory, 'data'), run: apt.run, packages });
  const toy = toyService({ directory, port: 18197, body: 'one' });
  let revision = 0;
  const manifest = (steps: Step[]) => manifestOf(++revision, { ...toy, health: null, steps });
  const plan = (...steps: Step[]) => host.converger.check(manifest(steps));
  return {
    apt,
    host,
    toy,
    directory,
    plan,
    problems: async (...steps: Step[]) => (await plan(...steps)).flatMap(({ problem }) => problem ?? []),
    apply: async (...steps: Step[]) => (await host.converge(manifest(steps))).failure?.message ?? 'applied',
  };
}

t.test('a step updates empty or outdated lists once, however apt fails to resolve', { skip }, async (t) => {
  const apt = new OwnApt(t.testdir());
  const context = testContext({ ask: apt.run, run: apt.run, directory: apt.root });
  const install = async (name: string) => {
    const step = { type: 'package', id: name, name } as const;
    await packageHandler.prepareUndo(step, context);
    await packageHandler.apply(step, context);
  };
  await apt.install('base', '1', 'Suggests: suggested\n');
  apt.publish('suggested', '1');
  apt.publish('web', '1', 'Depends: library\n');
  await install('suggested');
  t.equal(apt.updates, 1, 'no installation candidate');
  apt.publish('library', '1');
  await install('web');
  t.equal(apt.updates, 2, 'unmet dependencies');
  t.same(await apt.installed(), ['base=1', 'library=1', 'suggested=1', 'web=1']);
});

t.test('a plan sees past empty and outdated lists, and leaves them as they are', { skip }, async (t) => {
  const { apt, plan, apply } = await setUp(t);
  for (const version of ['3.9', '3.10']) {
    apt.publish('etcd', `1:${version}.0+dfsg-1`);
    const before = hostSnapshot(apt.root);
    t.same(await plan(wants('etcd', { minVersion: version })), [
      { service: 'toy', step: 'etcd', difference: 'package etcd: not installed -> newest' },
    ]);
    t.equal(hostSnapshot(apt.root), before);
    await apt.output('apt-get', 'update');
  }
  apt.publish('etcd', '1:4.0');
  t.equal(await apply(wants('etcd', { minVersion: '4' })), 'applied');
  t.same(await apt.installed(), ['etcd=1:4.0']);
});

t.test('plan and apply refuse with the same remedy, before any step runs', { skip }, async (t) => {
  const { apt, host, directory, problems, apply } = await setUp(t);
  apt.publish('redis', '5:6.0.16-1');
  await apt.install('podman', '3.4.4');
  apt.publish('podman', '4.3.1-8');
  await apt.install('python3', '3.9.2');
  for (const version of ['2.2', '2.6~bpo']) apt.publish('haproxy', version);
  apt.write('etc/apt/preferences.d/pins', 'Package: haproxy\nPin: version 2.6*\nPin-Priority: 100\n');
  const cases: [PackageStep, string][] = [
    [
      wants('krakend', { hint: 'Ask {{ node.name }}.' }),
      `"krakend" isn't in this host's apt sources. Ask one`,
    ],
    [wants('redis', { minVersion: '6.2' }), "6.2 or later, but this host's apt sources offer 6.0.16. Use a"],
    [wants('redis', { id: 'exact', version: '7' }), 'apt sources, which have 5:6.0.16-1. Add a repository'],
    [wants('redis', { id: 'both', version: '6', minVersion: '7' }), 'but version 6 is requested'],
    [
      wants('podman', { minVersion: '4.3' }),
      '4.3.1 is available. Run on the host: apt-get install podman=4.3.1-8',
    ],
    [wants('python3', { minVersion: '3.10' }), '3.10 or later, but 3.9.2 is installed. Use a newer system'],
    [wants('haproxy', { minVersion: '2.4' }), 'Run on the host: apt-get install haproxy=2.6~bpo'],
  ];
  const planned = await problems(...cases.map(([step]) => step));
  t.equal(apt.updates, 1, 'one download serves all steps');
  const first: Step = { type: 'directory', id: 'first', path: join(directory, 'first') };
  for (const [index, [step, text]] of cases.entries()) {
    t.match(planned[index], text);
    t.equal(await apply(first, step), planned[index]);
  }
  t.notMatch(host.kinds().join(), 'started');
});

t.test(
  'a source that fails makes a warning, and no package that is too old is installed',
  { skip },
  async (t) => {
    const { apt, host, plan, apply } = await setUp(t);
    apt.publish('web', '1');
    apt.write('etc/apt/sources.list.d/gone.list', `deb [trusted=yes] copy:${apt.repository}/gone ./\n`);
    const [found] = await plan(wants('web'));
    t.match(
      found?.difference,
      'Warning: it is unknown whether this host can install package "web": Failed to',
    );
    t.notOk(found?.problem);
    t.match(await apply(wants('web', { minVersion: '2' })), '"web" 2 or later (its lists have 1)');
    t.notMatch(host.kinds().join(), 'started');
    t.equal(await apply(wants('web', { minVersion: '1' })), 'applied');
  },
);

t.test("the controller's packages count, and without its answer nothing is refused", { skip }, async (t) => {
  const { apt, plan, problems } = await setUp(t, async (name) => {
    if (name === 'away') throw new TransientError('no controller');
    return name === 'web' ? [{ name, version: '2', bytes: 1, sha256: '', control: '' }] : [];
  });
  t.same(await problems(wants('web', { minVersion: '2' })), []);
  t.equal(apt.updates, 0);
  t.match(await problems(wants('web', { minVersion: '3' })), [
    /3 or later isn't in .*shoal package fetch web/,
  ]);
  t.match(await plan(wants('away')), [{ difference: /unknown .*: no controller/, problem: undefined }]);
});

t.test('after a step that may add a repository, the package step itself decides', { skip }, async (t) => {
  const { apt, directory, plan, problems, apply } = await setUp(t);
  apt.publish('web', '1');
  const list = join(apt.root, 'etc/apt/sources.list.d/own.list');
  const saved = join(directory, 'saved');
  await apt.output('mv', list, saved);
  const source: Step = { type: 'exec', id: 'source', command: ['cp', saved, list], undo: ['rm', list] };
  const script: Step = { type: 'exec', id: 'source', command: ['true'] };
  const file: Step = { type: 'link', id: 'source', path: '/etc/apt/sources.list.d/toy.list', target: saved };
  const setting = (content: string): Step => ({
    type: 'file',
    id: 'source',
    path: '/etc/apt/apt.conf.d/50toy',
    content,
  });
  const keep = 'APT::NeverAutoRemove { "^web$"; };\n';
  const web = wants('web', { minVersion: '1' });
  for (const steps of [
    [source, web],
    [setting(`${keep}Dir::Etc::SourceParts "/opt/sources";\n`), web],
    [file, web],
    [script, wants('web')],
  ]) {
    const warning = { difference: 'Warning: unless step toy/source adds a repository', problem: undefined };
    t.match((await plan(...steps)).at(-1), warning);
  }
  for (const steps of [
    [web, source],
    [setting(keep), web],
    [script, web],
    [{ ...source, check: ['true'] }, web],
  ])
    t.match(await problems(...steps), ["isn't in this host's apt sources"]);
  t.match(
    await apply(source, { ...web, minVersion: '2' }),
    "2 or later, but this host's apt sources offer 1",
  );
  t.notOk(existsSync(list));
  t.equal(await apply(source, web), 'applied');
  t.match(await apply(source, { ...web, minVersion: '3' }), '3 or later, but 1 is installed');
});

t.test('an alternative is installed only if the package is too old, and is undone', { skip }, async (t) => {
  const { apt, plan, problems, apply } = await setUp(t);
  const java = wants('default-jre', { minVersion: '1.17', alternatives: ['jre-21', 'jre-17'] });
  apt.publish('default-jre', '2:1.11-72');
  t.match(await problems(java), [`offer 1.11. "jre-21" or "jre-17" can't be installed instead`]);
  apt.publish('jre-17', '17.0.9');
  t.match(await apply(java, { type: 'exec', id: 'fail', command: ['false'] }), 'false exited');
  t.same(await apt.installed(), []);
  t.equal(await apply({ ...java, minVersion: '1.11' }), 'applied');
  t.same(await apt.installed(), ['default-jre=2:1.11-72']);
  t.equal(await apply(java), 'applied');
  t.same(await apt.installed(), ['default-jre=2:1.11-72', 'jre-17=17.0.9']);
  t.same(await plan(java), []);
});

t.test(
  'a new requirement that is met neither restarts a service nor checks its health',
  { skip },
  async (t) => {
    const { apt, host, toy, directory } = await setUp(t);
    await apt.install('web', '2');
    await host.converge(manifestOf(1, { ...toy, steps: [wants('web'), ...toy.steps] }));
    host.events.length = 0;
    const declared = wants('web', { minVersion: '2', alternatives: ['other'], hint: 'Upgrade' });
    t.match(await host.converge(manifestOf(2, { ...toy, steps: [declared, ...toy.steps] })), {
      runningRevision: 2,
    });
    t.same(host.kinds(), ['web:unchanged', 'config:unchanged', 'run:unchanged']);
    t.same(notesOf(directory), ['start']);
  },
);

t.test('a virtual package with one provider is installed, and several are listed', { skip }, async (t) => {
  const { apt, plan, problems, apply } = await setUp(t);
  apt.publish('libvips42', '8.14', 'Provides: libvips, imaging (= 1)\n');
  apt.publish('magick', '6', 'Provides: imaging\n');
  apt.publish('real', '1');
  apt.publish('imitation', '1', 'Provides: real\n');
  t.same(await problems(wants('libvips')), []);
  t.match(await problems(wants('imaging')), [/"imaging" is virtual.*: libvips42.*magick$/]);
  t.equal(await apply(wants('libvips'), wants('imitation'), wants('real')), 'applied');
  t.same(await apt.installed(), ['imitation=1', 'libvips42=8.14', 'real=1']);
  t.same(await plan(wants('libvips')), []);
});

t.test('a version from belowVersion on is only installed by name', { skip }, async (t) => {
  const { apt, problems, apply } = await setUp(t);
  const gateway = wants('gateway', { belowVersion: '3' });
  apt.publish('gateway', '3.0.0');
  t.match(await problems(gateway), [/must be older than version 3, but .* only offer 3\.0\.0/]);
  for (const version of ['2.9.0', '2.13.11']) apt.publish('gateway', version);
  t.equal(await apply(gateway), 'applied');
  t.same(await apt.installed(), ['gateway=2.13.11']);
  t.equal(await apply({ ...gateway, version: '3.0.0' }), 'applied');
  t.equal(await apply(gateway), 'applied');
  t.same(await apt.installed(), ['gateway=3.0.0']);
});
