// The command behind `npm run soak`.
import { randomInt } from 'node:crypto';
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { readTextFile } from '@shoal/common';
import { seededRandom } from '@shoal/gossip/sim';
import { releasedPackages } from '../../cluster/released-packages.js';
import { cacheDirectory } from '../../machine/base.js';
import { actions } from './actions.js';
import type { Finding } from './history.js';
import {
  drawRound,
  formatRound,
  overlappingPairs,
  pairsOf,
  parseSchedule,
  type Round,
  shrink,
  withBlogRelease,
} from './schedule.js';
import { Soak } from './soak.js';
import { formatEntry } from './timeline.js';

const help = `npm run soak -- [--seed N] [--minutes M]  Overlap random operations and faults on lab hosts (default: 30 minutes).
npm run soak -- --replay FILE             Play a schedule.
npm run soak -- --shrink FILE             Leave out rounds and steps while the same check still fails.

--only A,B,...  Draw only these actions.
--released      Install the packages of the last release instead of this checkout's.
--verbose       Print each step as it happens.

A schedule has a round on each line, with times in seconds: release; wait 5, power primary for 60
Actions and their targets:
${Object.entries(actions)
  .map(([name, { targets = [] }]) => `  ${name.padEnd(20)} ${targets.join(' ')}`.trimEnd())
  .join('\n')}`;

const [flag, text] = [{ type: 'boolean' }, { type: 'string' }] as const;
const options = {
  help: flag,
  released: flag,
  verbose: flag,
  seed: text,
  minutes: text,
  replay: text,
  shrink: text,
  only: text,
};
type Flags = ReturnType<typeof parseArgs<{ options: typeof options }>>['values'];

const directory = join(cacheDirectory(), 'soak');
const pairsFile = ({ released }: Flags): string =>
  join(directory, released ? 'pairs-released.txt' : 'pairs.txt');
const triedPairs = (flags: Flags): Set<string> =>
  new Set(readFileSync(pairsFile(flags), { encoding: 'utf8', flag: 'a+' }).split('\n'));

function wholeNumber(name: string, value: string): number {
  if (!/^\d+$/.test(value)) throw new Error(`--${name}: expected a whole number, found "${value}"`);
  return Number(value);
}

function* drawRounds(flags: Flags): Generator<Round> {
  const seed = wholeNumber('seed', flags.seed ?? `${randomInt(1e6)}`);
  const end = Date.now() + wholeNumber('minutes', flags.minutes ?? '30') * 60_000;
  // An upgrade would replace the released packages.
  const names =
    flags.only?.split(',') ?? Object.keys(actions).filter((name) => !flags.released || name !== 'upgrade');
  const unknown = names.find((name) => !Object.hasOwn(actions, name));
  if (unknown !== undefined) throw new Error(`--only: there is no action "${unknown}". See --help.`);
  const catalog = Object.fromEntries(Object.entries(actions).filter(([name]) => names.includes(name)));
  const random = seededRandom(seed);
  console.log(`Seed ${seed}`);
  while (Date.now() < end) {
    const round = drawRound(catalog, triedPairs(flags), random);
    yield names.includes('blog') ? withBlogRelease(round, random) : round;
  }
}

/** A cluster that doesn't heal is replaced for the next round. */
async function play(rounds: Iterable<Round>, flags: Flags): Promise<Finding[]> {
  const found: Finding[] = [];
  let soak: Soak | undefined;
  let schedule = '';
  // Drawn rounds aren't known yet.
  const hasVolumes = !Array.isArray(rounds) || rounds.flat().some(({ action }) => action === 'hung-disk');
  for (const round of rounds) {
    if (soak === undefined) console.log('Setting up a cluster ...');
    soak ??= await Soak.start((entry) => flags.verbose && console.log(`  ${formatEntry(entry)}`), {
      hasVolumes,
    });
    const began = Date.now();
    console.log(`Round: ${formatRound(round)}`);
    schedule += `${formatRound(round)}\n`;
    const { findings, timeline, spans, requests } = await soak.play(round);
    for (const pair of overlappingPairs(spans)) appendFileSync(pairsFile(flags), `${pair}\n`);
    const figures = `${requests.filter(({ error }) => error).length} of ${requests.length} requests failed`;
    console.log(
      `${findings.length > 0 ? 'FAILED' : 'Passed'} in ${Math.round((Date.now() - began) / 1000)} s; ${figures}`,
    );
    if (findings.length === 0) continue;
    found.push(...findings);
    await report(
      soak,
      began,
      schedule,
      [timeline, ...findings.map(({ check, text }) => `Finding ${check}: ${text}`)].join('\n'),
    );
    if (!findings.some(({ check }) => check === 'not-healed')) continue;
    await soak.testbed.destroy();
    [soak, schedule] = [undefined, ''];
  }
  await soak?.testbed.destroy();
  return found;
}

async function report({ testbed }: Soak, began: number, schedule: string, timeline: string): Promise<void> {
  const folder = join(directory, new Date(began).toISOString().replace(/\W/g, ''));
  mkdirSync(folder);
  writeFileSync(join(folder, 'schedule.txt'), schedule);
  writeFileSync(join(folder, 'timeline.txt'), `${timeline}\n`);
  await testbed.saveJournals(folder, began);
  console.log(`${timeline}\nSchedule:\n${schedule}The hosts' journals are in ${folder}`);
  console.log(`Replay it, or shorten it with --shrink: npm run soak -- --replay ${folder}/schedule.txt`);
}

async function main(flags: Flags): Promise<number> {
  mkdirSync(directory, { recursive: true });
  const file = flags.replay ?? flags.shrink;
  const given = file === undefined ? undefined : parseSchedule(await readTextFile(file), actions);
  if (given?.length === 0) throw new Error(`${file} has no rounds`);
  if (flags.released) process.env['SHOAL_LAB_PACKAGES'] = await releasedPackages();
  const findings = await play(given ?? drawRounds(flags), flags);
  const wanted = findings.at(-1)?.check;
  if (flags.shrink && given && wanted) {
    const shortest = await shrink(given, async (rounds) =>
      (await play(rounds, flags)).some(({ check }) => check === wanted),
    );
    console.log(
      `The shortest schedule that fails the check ${wanted}:\n${shortest.map(formatRound).join('\n')}`,
    );
  }
  const [all, tried] = [pairsOf(Object.keys(actions)), triedPairs(flags)];
  console.log(
    `Findings: ${findings.length}. Pairs tried in all runs: ${all.filter((pair) => tried.has(pair)).length} of ${all.length}.`,
  );
  return Number(findings.length > 0);
}

try {
  const flags = parseArgs({ options }).values;
  if (flags.help) console.log(help);
  else process.exitCode = await main(flags);
} catch (error) {
  console.error((error as Error).message);
  // This also removes the hosts.
  process.exit(2);
}
