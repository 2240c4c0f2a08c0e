import { appendFileSync, existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ManifestService, manifestHash, noRedactor } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { fromCarried } from '../adopt/carried-file.js';
import { convergePaths } from '../context/paths.js';
import type { RenderedAdopted, RenderedService } from '../model/rendered.js';
import { StateFile } from '../model/state-file.js';
import { notifyingFiles } from '../steps/service-action.js';
import { hostDirectory, manifestOf, startHost } from '../testing/harness.test.support.js';
import { deleteSecretFiles } from './delete-secrets.js';
import { keepEdits } from './edits.js';
import { withWritten } from './written-files.js';

const value = 'sesame-7f3a91';
const read = (path: string) => readFileSync(path, 'utf8');

/** A host, and a service without a process that writes `plain`, and a secret into `open` and `closed`. */
async function scene(t: Test) {
  const directory = hostDirectory(t, { 'users-data': 'rows' });
  const at = (name: string) => join(directory, name);
  const start = () => startHost(t, { dataDir: at('data'), driftIntervalMs: 50 });
  let host = await start();
  let revision = 0;
  const service = (text: string, more: Partial<ManifestService> = {}): ManifestService => ({
    name: 'app',
    blueprint: 'files',
    blueprintVersion: '1.0.0',
    params: { word: { secret: 'word' } },
    secrets: [{ path: ['word'], name: 'word', version: '1' }],
    variables: {},
    steps: [
      { type: 'file', id: 'plain', path: at('plain'), content: text },
      { type: 'file', id: 'open', path: at('open'), content: `${text} {{ params.word }}` },
      { type: 'file', id: 'closed', path: at('closed'), content: '{{ params.word | upcase }}', mode: '0640' },
    ],
    process: {},
    health: null,
    metrics: [],
    logs: [],
    ...more,
  });
  return {
    at,
    service,
    async apply(...services: ManifestService[]): Promise<string> {
      revision += 1;
      const manifest = manifestOf(revision, ...services);
      const hash = manifestHash(manifest);
      const secrets = services.length === 0 ? [] : [{ name: 'word', version: '1', value }];
      host.converger.offer(manifest, hash, { secrets });
      await until('the attempt to end', () => {
        const { state, runningHash, failedHash } = host.converger.report();
        return ['IDLE', 'FAILED'].includes(String(state)) && [runningHash, failedHash].includes(hash);
      });
      return host.converger.report().failure?.message ?? '';
    },
    /** The paths at the end of the warnings. */
    copies: () =>
      host.events
        .filter(({ kind }) => kind === 'warning')
        .map(({ text = '' }) => text.split(' ').at(-1) ?? ''),
    holders: () =>
      readdirSync(directory, { recursive: true, encoding: 'utf8' })
        .filter((name) => statSync(at(name), { throwIfNoEntry: false })?.isFile())
        .filter((name) => read(at(name)).toLowerCase().includes(value)),
    async upgrade(): Promise<void> {
      await host.converger.stop();
      const { written: _, ...older } = JSON.parse(read(at('data/converge/state.json')));
      writeFileSync(at('data/converge/state.json'), JSON.stringify(older));
      host = await start();
    },
  };
}

t.test('a change keeps a private copy of an edited file, and of no other', async (t) => {
  const { at, service, apply, copies } = await scene(t);
  await apply(service('one'));
  await apply(service('two'));
  t.same(copies(), []);
  appendFileSync(at('plain'), ' by hand');
  t.equal(await apply(service('three')), '');
  t.same(copies().map(read), ['two by hand']);
  t.equal(statSync(copies()[0] ?? '').mode & 0o777, 0o600);
  t.equal(read(at('plain')), 'three');
});

t.test('so does a repair', async (t) => {
  const { at, service, apply, copies } = await scene(t);
  await apply(service('one', { drift: 'repair' }));
  writeFileSync(at('plain'), 'by hand');
  await until('the repair', () => read(at('plain')) === 'one');
  t.same(copies().map(read), ['by hand']);
});

t.test('the first copy and the nine newest stay', async (t) => {
  const { at, service, apply, copies } = await scene(t);
  for (let round = 0; round <= 12; round += 1) {
    await apply(service(`text ${round}`));
    writeFileSync(at('plain'), String(round));
  }
  t.same(copies().filter(existsSync).map(read).map(Number), [0, 3, 4, 5, 6, 7, 8, 9, 10, 11]);
});

t.test('a removal leaves no secret, also in copies, and can be undone', async (t) => {
  const { at, service, apply, copies, holders } = await scene(t);
  await apply(service('one'));
  appendFileSync(at('open'), ' first edit');
  await apply(service('two'));
  appendFileSync(at('open'), ' second edit');
  t.equal(holders().length, 3);
  await apply();
  await until('the deletion', () => read(at('data/converge/state.json')).includes('"secret":true') === false);
  t.same(holders(), []);
  t.equal(read(copies().at(-1) ?? ''), 'two [secret word] second edit');
  t.same([read(at('plain')), read(at('users-data'))], ['two', 'rows']);
  t.equal(await apply(service('two')), '');
  t.same(holders().sort(), ['closed', 'open']);
});

t.test('files stay if the removal is rolled back, or another service takes them over', async (t) => {
  const { service, apply, holders, copies } = await scene(t);
  await apply(service('one'));
  const broken = service('', { name: 'broken', steps: [{ type: 'exec', id: 'fail', command: ['false'] }] });
  t.not(await apply(broken), '');
  await apply(service('two', { name: 'renamed' }));
  await apply(service('two', { name: 'renamed', drift: 'repair' }));
  t.same([holders().sort(), copies()], [['closed', 'open'], []]);
});

t.test('the files that an earlier agent wrote are known too', async (t) => {
  const { at, service, apply, copies, upgrade } = await scene(t);
  await apply(service('one'));
  await upgrade();
  appendFileSync(at('open'), ' by hand');
  await apply();
  await until('the deletion', () => !existsSync(at('open')) && !existsSync(at('closed')));
  t.same(copies().map(read), ['one [secret word] by hand']);
});

t.test(
  "an adopted program's edited files are kept before a change, and all stay after its release",
  async (t) => {
    const directory = t.testdir({ changed: 'certbot', dropped: 'by hand', same: 'old' });
    const step = (names: string[], text: string): RenderedAdopted => {
      const files = names.map((name) => ({ ...fromCarried(join(directory, name), text, {}), mode: 0o600 }));
      return { type: 'adopted', id: 'files', program: 'nginx', files, overwrite: false };
    };
    const steps = [step(['changed', 'dropped', 'same'], 'old')];
    const service = { name: 'web', confidential: true, steps } as unknown as RenderedService;
    const host = { state: new StateFile(join(directory, 'state')), paths: convergePaths(directory) };
    await host.state.update({
      written: withWritten({}, [service], noRedactor),
      applied: { web: { definition: '', files: notifyingFiles(service) } },
    });
    const warnings = await keepEdits(step(['changed', 'same'], 'new'), 'web', host);
    await deleteSecretFiles(host);
    t.same(
      warnings.map((text) => read(text.split(' ').at(-1) ?? '')),
      ['certbot', 'by hand'],
    );
    t.equal(read(join(directory, 'same')), 'old');
  },
);
