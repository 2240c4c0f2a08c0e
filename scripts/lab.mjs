// Runs the lab tests: `npm run test:lab [-- WORD ...]`, of those whose name has one of the words. Real Debian hosts need root, a few Debian
// packages and, the first time, the network. Where one is missing the tests are skipped, saying why; with CI=true that
// is a failure. Three files run at a time, each with hosts of its own, because they wait most of the time; those in
// `alone/` run alone, and with SHOAL_LAB_JOBS=1 each does. `--prepare` only makes what they start from: packages
// and the hosts' file system. SHOAL_LAB_PART=1 to 4 runs only about a quarter, and names the other files.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { installPackages } from './debian-packages.mjs';
import { sumUp } from './tap-totals.mjs';

const root = join(import.meta.dirname, '..');
const compiled = 'test/dist/lab';
const needed = [
  'systemd-container',
  'debootstrap',
  'iproute2',
  'nftables',
  'dpkg-dev',
  'etcd-server',
  'etcd-client',
  'rpm',
  'createrepo-c',
  'wrk',
  'haproxy',
  'nginx',
  'libnginx-mod-stream',
  'socat',
  'prometheus',
  'victoria-metrics',
];
/** Seconds that one test file may take: SHOAL_LAB_TIMEOUT, for those that can be made longer. */
const timeout = Number(process.env.SHOAL_LAB_TIMEOUT ?? 900);
const jobs = Number(process.env.SHOAL_LAB_JOBS ?? 3);
const lab = (name) => import(join(root, compiled, name));

const problem = missingPrerequisite();
if (problem === undefined) {
  await prepare();
  if (!process.argv.includes('--prepare')) process.exitCode = await runLab();
} else if (process.env.CI === 'true') fail(problem);
else console.log(`Lab tests skipped: ${problem}`);

function missingPrerequisite() {
  if (process.platform !== 'linux') return 'the lab runs on Linux only';
  if (process.getuid() !== 0) return 'the lab needs root: it makes namespaces, mounts and containers';
  return installPackages(needed);
}

async function prepare() {
  step('node', 'scripts/setup.mjs');
  // `npm test` prepares tap and leaves this mark; whoever runs only the lab has it prepared here.
  if (!existsSync(join(root, 'node_modules/.cache/shoal/tap'))) step('node_modules/.bin/tap', 'build');
  if (process.env.SHOAL_LAB_PACKAGES === undefined) step('node', 'scripts/lab-packages.mjs');
  const { ensureBase } = await lab('base.js');
  await ensureBase(console.log);
  if (!process.argv.includes('--prepare')) return;
  await (await lab('rpm-layer.js')).ensureRpmLayer();
  await (await lab('postgresql-layer.js')).ensurePostgresqlLayers();
  await (await lab('directory-lab.js')).ensureDirectoryLayers();
  await (await lab('protection-layer.js')).ensureProtectionLayers();
  await (await lab('containers-images.js')).buildImage({ version: '1' });
}

async function runLab() {
  const { cacheDirectory } = await lab('base.js');
  const output = process.env.TAP_OUTPUT_FILE ?? join(cacheDirectory(), 'last-run.tap');
  mkdirSync(join(output, '..'), { recursive: true });
  rmSync(output, { force: true });
  const files = partOf(chosen(process.argv.slice(2)), process.env.SHOAL_LAB_PART);
  // Compiled before the tests begin, whose time is limited.
  if (files.some((file) => file.includes('operate-export')))
    step('node', 'scripts/otel-collector.mjs', '--install');
  const tap = ['run', `--jobs=${jobs}`, `--timeout=${timeout}`, `--output-file=${output}`, ...files];
  const { status } = spawnSync(join(root, 'node_modules/.bin/tap'), tap, { cwd: root, stdio: 'inherit' });
  const { sweepDeadRuns } = await lab('run-record.js');
  sweepDeadRuns();
  if (!existsSync(output)) fail('no test ran');
  printFigures(readFileSync(output, 'utf8'));
  console.log(`Lab: ${sumUp([output]).text}`);
  return status ?? 1;
}

/** All test files, or those whose name contains one of the words; a path stands for itself. */
function chosen(words) {
  const all = testsBelow(compiled);
  const nameOf = (file) => basename(file, '.test.js');
  const files = words.flatMap((word) =>
    word.includes('/') ? [word] : all.filter((file) => nameOf(file).includes(word)),
  );
  if (words.length > 0 && files.length === 0)
    fail(`no file has "${words.join('" or "')}" in its name; there are ${all.map(nameOf).join(', ')}`);
  return words.length > 0 ? [...new Set(files)] : all;
}

/**
 * Part 3 has the identity cluster and containers, and part 4 has directories and protection. The rest is sorted by name,
 * so parts 1 and 2 have some of each subject.
 */
function partOf(files, part) {
  if (part === undefined || part === '') return files;
  if (!['1', '2', '3', '4'].includes(part)) fail(`SHOAL_LAB_PART: expected 1 to 4, found "${part}"`);
  const named = (pattern) => files.filter((file) => pattern.test(basename(file)));
  const subjects = { 3: named(/^(identity-cluster\.|containers-)/), 4: named(/^(directory|protection)-/) };
  const rest = files.filter((file) => !Object.values(subjects).flat().includes(file));
  const own = subjects[part] ?? rest.filter((_, index) => (index % 2) + 1 === Number(part));
  const others = files.filter((file) => !own.includes(file)).map((file) => basename(file, '.test.js'));
  console.log(
    `Part ${part} of the lab: ${own.length} of ${files.length} files. Not run: ${others.join(', ')}`,
  );
  return own;
}

/** What the tests measured: their comments, which most of tap's reporters keep to themselves. */
function printFigures(tap) {
  const figures = [...tap.matchAll(/^ {4,}# (?!Subtest|time=|\{)(.+)$/gm)].map(([, text]) => `  ${text}`);
  if (figures.length > 0) console.log(`Measured:\n${figures.join('\n')}`);
}

function testsBelow(directory) {
  return readdirSync(join(root, directory), { recursive: true })
    .filter((name) => name.endsWith('.test.js'))
    .sort()
    .map((name) => join(directory, name));
}

function step(...argv) {
  const [command, ...args] = argv;
  const { status } = spawnSync(command, args, { cwd: root, stdio: 'inherit' });
  if (status !== 0) fail(`${argv.join(' ')} failed`);
}

function fail(message) {
  console.error(`Lab tests failed: ${message}`);
  process.exit(1);
}
