import type { Command, Option } from 'commander';
import { connect } from '../../client/client.js';
import { Contexts } from '../../client/contexts.js';
import { findTarget } from '../../client/find-target.js';
import { type NameKind, namesOf } from '../../client/known-names.js';

/** What can be completed at the cursor. */
export interface CompletionTarget {
  /** The word as typed so far. */
  readonly current: string;
  /** Commands, flags and fixed values. */
  readonly words: readonly string[];
  /** Names that the controller knows, contexts, or files. */
  readonly kind?: NameKind | 'contexts' | 'files';
  /** The part of the word before the name, such as `--node=`; empty if the name is a whole word. */
  readonly prefix: string;
}

/** Limit for asking the controller, in ms: the user is waiting. */
const timeoutMs = 1500;

const flagKinds: Readonly<Record<string, NameKind | 'contexts'>> = {
  '--context': 'contexts',
  '--node': 'nodes',
  '--ignore': 'nodes',
  '--site': 'sites',
  '--user': 'users',
  '--service': 'services',
  '--use-in': 'services',
  '--source': 'sources',
  '--revision': 'revisions',
  '--based-on': 'revisions',
};

/**
 * Kinds of arguments by position. If a command takes any number, the last one applies to the rest. Arguments
 * that aren't listed are files.
 */
const argumentKinds: Readonly<Record<string, readonly (NameKind | 'contexts' | 'nothing')[]>> = {
  init: ['nothing', 'nothing'],
  login: ['nothing'],
  logs: ['nothing'],
  'context use': ['contexts'],
  'context rm': ['contexts'],
  'controller add': ['nothing'],
  'controller rm': ['controllers'],
  'node show': ['nodes'],
  'host remove': ['nodes'],
  'node rm': ['nodes'],
  'node approve-move': ['nodes'],
  'node readmit': ['nodes'],
  'node rename': ['nodes'],
  'node readdress': ['nodes'],
  'node drain': ['nodes'],
  'node undrain': ['nodes'],
  'host adopt': ['nodes', 'nothing'],
  'route test': ['nothing'],
  'route maintenance on': ['nothing'],
  'route maintenance off': ['nothing'],
  'ban ls': ['nothing'],
  'ban add': ['nothing'],
  'ban rm': ['nothing'],
  'service show': ['services'],
  'service add': ['nothing', 'blueprints', 'nothing'],
  'service set': ['services', 'nothing'],
  'service rm': ['services'],
  'service rename': ['services', 'nothing'],
  'service scale': ['services', 'nothing'],
  'service report': ['services', 'nothing'],
  'service restart': ['services', 'nodes'],
  'service reload': ['services', 'nodes'],
  'service stop': ['services', 'nodes'],
  'service start': ['services', 'nodes'],
  'service files': ['services', 'nothing'],
  'service purge': ['nothing', 'nodes'],
  'service run': ['services', 'nothing'],
  'task ls': ['services'],
  'task runs': ['services', 'nothing'],
  'task show': ['services', 'nothing'],
  'task run': ['services', 'nothing'],
  'task resolve': ['services', 'nothing'],
  drift: ['nodes'],
  'drift repair': ['nodes', 'services'],
  'gossip-key ignore': ['nodes'],
  'system-update': ['nodes'],
  'api-token create': ['nothing'],
  'api-token rotate': ['api-tokens'],
  'api-token resume': ['api-tokens'],
  'api-token revoke': ['api-tokens'],
  'gossip-key use': ['nothing'],
  'gossip-key remove': ['nothing'],
  'upgrade key rm': ['nothing'],
  'token revoke': ['nothing'],
  'secret set': ['secrets'],
  'secret rm': ['secrets'],
  'certificate show': ['certificates'],
  'certificate add': ['certificates'],
  'certificate renew': ['certificates'],
  'certificate rm': ['certificates'],
  'key show': ['signing-keys'],
  'key rotate': ['signing-keys'],
  'key rm': ['signing-keys'],
  'user add': ['nothing'],
  'user set-role': ['users'],
  'user reset-password': ['users'],
  'user reset-second-factor': ['users'],
  'user disable': ['users'],
  'user enable': ['users'],
  'user rm': ['users'],
  'session end': ['nothing'],
  'blueprint show': ['blueprints'],
  'blueprint rm': ['blueprints'],
  deploy: ['services'],
  undo: ['services'],
  'service releases': ['services'],
  'upload add': ['services'],
  'upload ls': ['services'],
  'image rm': ['images'],
  'rollout show': ['revisions'],
  'rollout watch': ['revisions'],
  'revision show': ['revisions'],
  'revision diff': ['revisions', 'revisions'],
  'revision restore': ['revisions'],
};

/** Fixed values of arguments (by command) and flags (by command and flag). */
const fixedWords: Readonly<Record<string, readonly string[]>> = {
  completion: ['bash', 'zsh', 'fish'],
  'demo --service': ['nginx', 'gateway'],
  'demo stop': ['controller', 'node-1', 'node-2', 'node-3'],
};

function optionsOf(command: Command, program: Command): readonly Option[] {
  const help = program.createHelp();
  return [...new Set([...help.visibleOptions(command), ...program.options])];
}

function subcommands(command: Command, program: Command): readonly Command[] {
  return program.createHelp().visibleCommands(command);
}

/**
 * Finds the command that the words name, the number of its arguments so far, and a flag that still needs a
 * value.
 */
function walk(program: Command, words: readonly string[]) {
  let command = program;
  let given = 0;
  let waiting: Option | undefined;
  const path: string[] = [];
  for (const word of words) {
    if (waiting !== undefined) {
      waiting = undefined;
    } else if (word.startsWith('-')) {
      const option = optionsOf(command, program).find(({ long, short }) => word === long || word === short);
      if (option?.required === true) waiting = option;
    } else {
      const next = subcommands(command, program).find((c) => c.name() === word || c.aliases().includes(word));
      if (next === undefined || given > 0) given += 1;
      else {
        command = next;
        path.push(next.name());
      }
    }
  }
  return { command, path: path.join(' '), given, waiting };
}

function flagValue(option: Option | undefined, path: string): Pick<CompletionTarget, 'words' | 'kind'> {
  const long = option?.long ?? '';
  const words = fixedWords[`${path} ${long}`] ?? option?.argChoices;
  if (words !== undefined) return { words };
  const kind = flagKinds[long];
  if (kind !== undefined) return { words: [], kind };
  const isPath = /file|dir|path|socket/.test(option?.flags ?? '');
  return isPath ? { words: [], kind: 'files' } : { words: [] };
}

function argumentValue(
  command: Command,
  path: string,
  given: number,
): Pick<CompletionTarget, 'words' | 'kind'> {
  const taken = command.registeredArguments;
  const last = taken.at(-1);
  const place = last?.variadic === true ? Math.min(given, taken.length - 1) : given;
  if (place >= taken.length) return { words: [] };
  const fixed = fixedWords[path] ?? taken[place]?.argChoices;
  if (fixed !== undefined) return { words: fixed };
  const kind = argumentKinds[path]?.[place] ?? 'files';
  return kind === 'nothing' ? { words: [] } : { words: [], kind };
}

/** What can complete the last of these words, which follow `shoal`. The last word may be empty. */
export function completionTargetAt(program: Command, words: readonly string[]): CompletionTarget {
  const current = words.at(-1) ?? '';
  const { command, path, given, waiting } = walk(program, words.slice(0, -1));
  if (waiting !== undefined) return { current, prefix: '', ...flagValue(waiting, path) };
  const options = optionsOf(command, program);
  const [, flag] = /^(--[a-z-]+)=/.exec(current) ?? [];
  if (flag !== undefined) {
    const value = flagValue(
      options.find(({ long }) => long === flag),
      path,
    );
    return { current, prefix: `${flag}=`, ...value };
  }
  if (current.startsWith('-')) {
    const flags = options.flatMap(({ long, short }) => [long, current.startsWith('--') ? undefined : short]);
    return { current, prefix: '', words: flags.filter((word) => word !== undefined) };
  }
  const commands = given > 0 ? [] : subcommands(command, program).map((c) => c.name());
  const argument = argumentValue(command, path, given);
  return { current, prefix: '', ...argument, words: [...commands, ...argument.words] };
}

/** The last value that the words give a flag. */
function given(words: readonly string[], flag: string): string | undefined {
  const at = words.lastIndexOf(flag);
  return at < 0 ? undefined : words[at + 1];
}

async function complete(program: Command, words: readonly string[]): Promise<string[]> {
  const { current, kind, prefix, words: own } = completionTargetAt(program, words);
  if (kind === 'files' && !own.some((word) => word.startsWith(current))) return [':files'];
  const names: string[] = [];
  if (kind === 'contexts') names.push(...(await new Contexts().names()));
  else if (kind !== undefined && kind !== 'files') {
    const choice = { credentials: given(words, '--credentials'), context: given(words, '--context') };
    const client = connect(await findTarget(choice, { timeoutMs }), { timeoutMs });
    try {
      names.push(...(await namesOf(client, kind, given(words, '--service'))));
    } finally {
      client.close();
    }
  }
  return [...own, ...names].map((word) => prefix + word).filter((word) => word.startsWith(current));
}

/**
 * `shoal complete -- WORDS...`, for the scripts of `shoal completion`: prints completions for the last word,
 * one per line; `:files` means file names.
 */
export function addCompleteCommand(program: Command): void {
  program
    .command('complete [words...]', { hidden: true })
    .description('Print completions for the last of these words, for completion scripts')
    .action(async (words: string[]) => {
      // An error message would disturb the user's typing.
      const found = await complete(program, words).catch(() => []);
      process.stdout.write(found.map((word) => `${word}\n`).join(''));
    });
}
