import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { t } from 'tap';
import type { RunCommand } from '../../host/command.js';
import type { Supervisor } from '../../supervise/supervisor.js';
import type { RenderedService } from '../model/rendered.js';
import type { ConvergeState, ServiceInForce } from '../model/state.js';
import { packagedDigest } from './package-files.js';
import { keepCopies, replacedFiles, replacedWords } from './replaced-files.js';

const noPackage: RunCommand = async () => ({
  code: 1,
  signal: null,
  missing: false,
  timedOut: false,
  lines: [],
});
const supervised = (state: string) => ({ status: async () => ({ state }) }) as unknown as Supervisor;

function inForce(...services: Partial<ServiceInForce>[]): ConvergeState {
  return { services: services.map((service) => ({ files: {}, ...service })) } as unknown as ConvergeState;
}

t.test('what a service takes the place of on a host is named, once, and kept', async (t) => {
  const dir = t.testdir({
    'app.conf': 'own',
    sites: { 'one.conf': '', 'two.conf': '', '.hidden.conf': '', 'two.conf~': '' },
  });
  mkdirSync(join(dir, 'sites', 'folder.conf'));
  const config = join(dir, 'app.conf');
  const sites = join(dir, 'sites', '*.conf');
  const service = {
    name: 'web',
    process: { service: 'web' },
    steps: [{ type: 'file', path: config }],
    replaces: [
      { path: config },
      { path: sites, keep: 'To keep them, set keep.' },
      { path: join(dir, 'none', '*') },
    ],
  } as unknown as RenderedService;
  const question = { run: noPackage, supervisor: supervised('running') };

  const found = await replacedFiles(service, inForce(), question);
  const [one, two] = ['one.conf', 'two.conf'].map((name) => join(dir, 'sites', name));
  t.strictSame(found, {
    overwritten: [config],
    unused: [one, two],
    advice: ['To keep them, set keep.'],
    isRunning: true,
  });
  if (found === undefined) return;
  t.equal(
    replacedWords(found),
    `Everything served by ${one}, ${two} goes offline. ${config} is replaced, and what it serves goes offline. A copy is kept as ${config}.before-shoal. To keep them, set keep.`,
  );
  await keepCopies(found);
  writeFileSync(config, "Shoal's");
  await keepCopies(found);
  t.equal(readFileSync(`${config}.before-shoal`, 'utf8'), 'own', 'the first copy stays');

  const nothing = async (state: ConvergeState) =>
    t.equal(await replacedFiles(service, state, question), undefined);
  await nothing(inForce({ name: 'web' }));
  await nothing(inForce({ name: 'web', replaces: [config, sites] }));
  await nothing(
    inForce({ name: 'other', replaces: [sites], files: { [config]: { digest: '', notify: 'reload' } } }),
  );
  const kept = inForce({ name: 'web', replaces: [config] });
  t.match(
    await replacedFiles(service, kept, question),
    { overwritten: [], unused: [one, two] },
    'no longer kept',
  );
});

t.test("a stopped program's file is kept, unless it is from a package or from Shoal", async (t) => {
  const files = {
    edited: 'own',
    packaged: 'default',
    left: '# Written by Shoal from the blueprint',
    same: '{}',
  };
  const dir = t.testdir({ ...files, unused: 'site' });
  const service = {
    name: 'web',
    steps: Object.keys(files).map((name) => ({ type: 'file', path: join(dir, name), content: '{}' })),
    replaces: [{ path: dir }],
  } as unknown as RenderedService;
  const digestLine = (hash: string) => `${dir}/packaged ${createHash(hash).update('default').digest('hex')}`;
  // Answers as rpm and as dpkg.
  const run: RunCommand = async (command, options) => {
    options.onLine?.(digestLine('sha256'));
    return { ...(await noPackage(command, options)), code: 0, lines: [`app: ${dir}`, digestLine('md5')] };
  };
  const found = await replacedFiles(service, inForce(), { run, supervisor: supervised('stopped') });
  const edited = join(dir, 'edited');
  t.equal(found && replacedWords(found), `${edited} is replaced. A copy is kept as ${edited}.before-shoal.`);
  if (found !== undefined) await keepCopies(found);
  t.equal(readFileSync(`${edited}.before-shoal`, 'utf8'), 'own');
});

t.test("dpkg's digests of configuration files are read", async (t) => {
  const lines = ['', ' /etc/app/a.conf 0123', ' /etc/app/b.conf 4567 obsolete'];
  t.equal(packagedDigest(lines, '/etc/app/b.conf'), '4567');
  t.equal(packagedDigest(lines, '/etc/app'), undefined);
});
