import { dirname, resolve } from 'node:path';
import { namesAt } from '../../host/name-pattern.js';
import type { ConfigFiles } from './config-files.js';
import { checksOf, flagValues, type Invocation, originOf, type Program } from './program.js';

/** A directive, and the outermost block around it. */
interface Directive {
  readonly section: string | undefined;
  readonly words: readonly string[];
}

const token = /#.*|"((?:[^"\\]|\\[\s\S])*)"|'((?:[^'\\]|\\[\s\S])*)'|[;{}]|(?:\$\{|\\[\s\S]|[^\s;{])+/g;

function* directivesOf(text: string, section: string | undefined): Generator<Directive> {
  const blocks: string[] = [];
  let words: string[] = [];
  for (const [whole, double, single] of text.matchAll(token)) {
    if (whole.startsWith('#')) continue;
    if (whole === ';') yield { section: section ?? blocks[0], words };
    else if (whole === '{') blocks.push(words[0] ?? '');
    else if (whole === '}') blocks.pop();
    else {
      words.push(double ?? single ?? whole);
      continue;
    }
    words = [];
  }
}

/** The flags that select the configuration, from the title of the master process. */
function flagsOf({ words }: Invocation): string[] {
  const flags = words.join(' ').matchAll(/ (-[cpge]) ?(.+?)(?= -[cpgeq]|$)/g);
  return [...flags].flatMap(([, flag = '', value = '']) => [flag, value.trim()]);
}

async function pathsOf(invocation: Invocation): Promise<{ prefix: string; main: string }> {
  const build = await invocation.ask('-V');
  const setting = (flag: string, option: string) =>
    flagValues(flagsOf(invocation), flag).at(-1) ?? new RegExp(` --${option}=(\\S+)`).exec(build)?.[1];
  const prefix = resolve(invocation.directory, setting('-p', 'prefix') ?? '/usr/local/nginx');
  return { prefix, main: resolve(prefix, setting('-c', 'conf-path') ?? 'conf/nginx.conf') };
}

/** The paths that match a pattern of glob(3). */
async function expand(pattern: string): Promise<string[]> {
  if (!/[*?[]/.test(pattern)) return [pattern];
  const source = pattern
    .replace(/[.+${}()|\\]/g, '\\$&')
    .replaceAll('[!', '[^')
    .replaceAll('?', '.')
    .replaceAll('*', '.*');
  const exact = new RegExp(`^${source}$`);
  return (await namesAt(pattern.replace(/\?|\[[^\]]*\]/g, '*'))).filter((path) => exact.test(path));
}

async function readWithIncludes(main: string, files: ConfigFiles): Promise<Directive[]> {
  const directives: Directive[] = [];
  // Entries that are added during the loop are visited too, each path once.
  const sections = new Map<string, string | undefined>([[main, undefined]]);
  for (const [path, section] of sections) {
    for (const directive of directivesOf(await files.read(path), section)) {
      directives.push(directive);
      const [name, pattern] = directive.words;
      if (name !== 'include' || pattern === undefined) continue;
      for (const included of await expand(resolve(dirname(main), pattern)))
        sections.set(included, directive.section);
    }
  }
  return directives;
}

/** nginx: its main file and everything that it includes. */
export const nginx: Program = {
  checkArguments: (invocation) => ['-t', '-q', ...flagsOf(invocation)],

  async read(invocation, files) {
    const { prefix, main } = await pathsOf(invocation);
    const directives = await readWithIncludes(main, files);
    const named = (name: string) =>
      directives
        .filter(({ section = 'http', words }) => section === 'http' && words[0] === name)
        .map(({ words }) => words.slice(1));
    const logs = (name: string) => {
      const paths = named(name).flatMap(([path = 'off']) =>
        /^(off$|stderr$|syslog:|memory:|\/dev\/)|\$/.test(path) ? [] : [resolve(prefix, path)],
      );
      return [...new Set(paths)];
    };
    const origins = named('listen')
      .filter((words) => !words.includes('quic') && !words.includes('proxy_protocol'))
      .flatMap(([listener = '', ...options]) => originOf(listener, options.includes('ssl')));
    return { ...checksOf(origins), accessLogs: logs('access_log'), errorLogs: logs('error_log') };
  },
};
