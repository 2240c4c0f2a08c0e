import { setTimeout as pause } from 'node:timers/promises';
import { type Block, blocksOf, type Command, commandsOf, fileOf, placeOf } from './blocks.js';
import { withFragment } from './fragments.js';
import { difference } from './output.js';
import type { ByCommand, Scene } from './scene.js';

/** The controller's host, on which a page is followed. */
export interface Testbed {
  /** All hosts by name, if they are real ones, on which services run. */
  readonly nodes?: Readonly<Record<string, Testbed>>;
  /** Runs a script with bash, as root. */
  exec(script: string): Promise<{ readonly code: number; readonly stdout: string }>;
  stop?(): Promise<void>;
}

/** What became of one command. */
export interface Outcome {
  readonly command: string;
  readonly printed: string;
  /** Why it didn't run. */
  readonly skipped?: string;
  readonly failure?: string | undefined;
}

const program = (names: string) => new RegExp(`(?:^|[|;&(]|\\b(?:sudo|do) ) *(${names})(?= |$)`, 'm');
const foreign = program('dnf|npm|npx|mvn|pip|podman|docker|editor');
const hostBound = program(
  'apt|apt-get|ssh|scp|curl|systemctl(?! restart shoal-controller$)|journalctl|shoal host \\w+|' +
    'shoal (?:logs|stats|drift|doctor|system-update|task (?:runs?|show)|service (?:run|report|restart|stop|start|purge))',
);
/** They change nothing, and show what takes a moment to arrive. A reader would run them again. */
const repeatable =
  /^(?:(?:ssh \S+ )?cat |curl \S+\/healthz$|dig |promtool query|files-\S+ deleted|shoal (?:logs|status|events|drift$|recovery show|service (?:ls|report|run \S+ status)))/;
const repeatForMs = 60_000;
/** Lines that depend on whether the input is a terminal, and progress that a quick command leaves out. */
const optionalLines =
  /^.*(\(not shown\)|Repeat it|Password of \S+): *\n|^Enter LDAP Password: *|^.*standard input is ignored\.\n|^Waiting for .* \.\.\.\n/gm;
/** The lines of a rollout that depend on the hosts and their speed: steps with their diffs, phases, and evidence. */
const hostLines =
  /^ {2}(?:(?:\S+ )?[\w-]+\/\S+ .*\n(?: {4}.*\n)*|still waiting for .*\n|[\w-]+: [a-z]+ing [\w -]+\n)|^[\w-]+: (?:verified on|not verified|warning).*\n/gm;

const quoted = (text: string) => `'${text.replaceAll("'", "'\\''")}'`;

/** The blocks that are followed: all up to the first output, and every section that shows output. */
export function exampleBlocks(text: string): Block[] {
  const blocks = blocksOf(text);
  const first = blocks.findIndex(({ language }) => language === 'console');
  const sections = blocks.filter(({ language }) => language === 'console').map(({ section }) => section);
  return blocks.filter(({ section }, index) => index < first || sections.includes(section));
}

/** Follows a page like a reader: saves its files, adds its fragments to them, and runs its commands. */
export async function* follow(text: string, scene: Scene, testbed: Testbed): AsyncGenerator<Outcome> {
  const pending = new Map(Object.entries(scene.before));
  await setUp(testbed, scene.setup);
  for (const block of exampleBlocks(text)) {
    const hostOf = (command?: Command) =>
      testbed.nodes?.[lookUp(scene.onNode, block, command) ?? ''] ?? testbed;
    if (lookUp(scene.skip, block) === undefined) await save(block, hostOf());
    for (const command of commandsOf(block)) {
      const skipped = whySkipped(command, block, scene, testbed);
      if (skipped !== undefined) {
        yield { command: command.text, printed: '', skipped };
        continue;
      }
      for (const [key, script] of pending)
        if (names(key, block, command) && pending.delete(key)) await setUp(testbed, script);
      const varies = lookUp({ ...scene.varies, ...(testbed.nodes && scene.variesOnHosts) }, block, command);
      const attempt = () => run(command, hostOf(command), lookUp(scene.input, block, command), varies);
      const end = performance.now() + (repeatable.test(command.text) ? repeatForMs : 0);
      let outcome = await attempt();
      while (outcome.failure !== undefined && performance.now() < end)
        outcome = await pause(1000).then(attempt);
      yield outcome;
    }
  }
}

/** Follows one section without skipping anything, for a lab test that has made what it needs. */
export async function* followSection(text: string, title: string, testbed: Testbed): AsyncGenerator<Outcome> {
  const blocks = blocksOf(text).filter(({ section }) => section === title);
  if (blocks.length === 0) throw new Error(`the page has no code below "${title}"`);
  for (const block of blocks) {
    await save(block, testbed);
    for (const command of commandsOf(block)) yield await run(command, testbed);
  }
}

function names(key: string, { heading, section }: Block, command?: Command): boolean {
  return key === heading || key === section || command?.text.includes(key) === true;
}

function lookUp(table: ByCommand, block: Block, command?: Command): string | undefined {
  return Object.entries(table).find(([key]) => names(key, block, command))?.[1];
}

function whySkipped(command: Command, block: Block, scene: Scene, { nodes }: Testbed): string | undefined {
  const using = (programs: RegExp, reason: string) => programs.exec(command.text)?.[1]?.concat(reason);
  const always = lookUp(scene.skip, block, command) ?? using(foreign, ' needs other machines');
  if (always !== undefined || nodes !== undefined) return always;
  const asksController = /^curl .*:9897/s.test(command.text);
  return (
    lookUp(scene.needsHosts, block, command) ??
    lookUp(scene.onNode, block, command)?.concat(' must be a real host') ??
    (asksController ? undefined : using(hostBound, ' needs hosts'))
  );
}

async function save(block: Block, testbed: Testbed): Promise<void> {
  const [file, place] = [fileOf(block), placeOf(block)];
  const write = (path: string, text: string) =>
    prepare(testbed, `mkdir -p "$(dirname ${path})"; printf %s ${quoted(text)} > ${path}`);
  if (file !== undefined) await write(file, block.code);
  if (place === undefined || block.language !== 'yaml') return;
  const old = await prepare(testbed, `[ ! -e ${place.file} ] || cat ${place.file}`);
  await write(place.file, withFragment(old, place.path, block.code));
}

async function run(
  { text, output }: Command,
  testbed: Testbed,
  input?: string,
  varies = '',
): Promise<Outcome> {
  const asks = output?.includes('[y/N]') === true;
  const line = asks ? `script -E never -qec ${quoted(text)} /dev/null` : text;
  const { code, stdout } = await shell(
    testbed,
    line,
    input ?? (asks ? 'y' : 'typed-by-the-reader-0123456789ab'),
  );
  const printed = stdout.replaceAll('\r\n', '\n');
  const isRollout = /^revision \d+/m.test(printed);
  const compared = (lines: string) =>
    (isRollout ? lines.replaceAll(hostLines, '') : lines)
      .replaceAll(optionalLines, '')
      .replaceAll(new RegExp(varies, 'gm'), '');
  const showsFailure = (/^error\b/im.test(printed) ? /^error\b/im : /\w/).test(output ?? '');
  if (code !== 0 && !showsFailure) return { command: text, printed, failure: `exit code ${code}` };
  return {
    command: text,
    printed,
    failure: output === undefined ? undefined : difference(compared(output), compared(printed)),
  };
}

/** Runs a scene's script. See `Scene.setup`. */
async function setUp(testbed: Testbed, script: string): Promise<void> {
  for (const part of script.split(/^(?=# on \S+$)/m)) {
    const [, listed] = /^# on (\S+)\n/.exec(part) ?? [];
    for (const host of listed?.split(',').map((name) => testbed.nodes?.[name]) ?? [testbed])
      if (host !== undefined) await prepare(host, `. $REPOSITORY/test/manual/scenes/functions.sh\n${part}`);
  }
}

async function prepare(testbed: Testbed, script: string): Promise<string> {
  const { code, stdout } = await shell(testbed, `set -e\n${script}`, '');
  if (code !== 0) throw new Error(`${script}\nended with code ${code}:\n${stdout}`);
  return stdout;
}

/** Variables and the working directory last from one command to the next, as in a terminal. */
function shell(testbed: Testbed, script: string, input: string): ReturnType<Testbed['exec']> {
  return testbed.exec(`exec 2>&1 <<< ${quoted(input)}
set -a -o pipefail
cd; SHOAL_VERBOSE=0 NO_COLOR=1 TERM=dumb
[ ! -e /run/reader ] || . /run/reader
cd "$PWD"; trap 'export -p > /run/reader' EXIT
sudo() { if [ "$1" = -u ]; then runuser -u "$2" -- "\${@:3}"; else "$@"; fi; }
curl() { command curl --no-progress-meter "$@"; }
${script}`);
}
