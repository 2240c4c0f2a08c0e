import { resolve } from 'node:path';
import { filesAt } from '../existing/existing-files.js';
import { checksOf, flagValues, type Invocation, originOf, type Program } from './program.js';

/** The files and directories after each `-f`, and after `--`. */
function sourcesOf({ words, directory }: Invocation): string[] {
  const rest = words.includes('--') ? words.slice(words.indexOf('--') + 1) : [];
  return [...flagValues(words, '-f'), ...rest].map((path) =>
    resolve(directory, ...flagValues(words, '-C'), path),
  );
}

/** Only HTTP frontends: a connection to others would reach their backends, such as a database. */
function httpOrigins(text: string): string[] {
  let defaultMode = 'tcp';
  const sections = text
    .replace(/#.*/g, '')
    .split(/^[ \t]*(?=(?:defaults|frontend|listen|backend|peers|log-forward)\s)/m);
  return sections.flatMap((section) => {
    const mode = /^[ \t]*mode\s+(\w+)/m.exec(section)?.[1];
    if (section.startsWith('defaults')) defaultMode = mode ?? 'tcp';
    if (!/^(frontend|listen)/.test(section) || (mode ?? defaultMode) !== 'http') return [];
    return [...section.matchAll(/^[ \t]*bind\s+([^\s,]+)(.*)/gm)].flatMap(
      ([, listener = '', options = '']) =>
        options.includes('accept-proxy') ? [] : originOf(listener, /\sssl\b/.test(options)),
    );
  });
}

/** HAProxy: the files on its command line. */
export const haproxy: Program = {
  checkArguments: (invocation) => [
    '-c',
    ...(invocation.words.some((word) => word.startsWith('-W')) ? ['-W'] : []),
    ...['-C', '-L'].flatMap((flag) => flagValues(invocation.words, flag).flatMap((value) => [flag, value])),
    ...sourcesOf(invocation).flatMap((path) => ['-f', path]),
  ],

  async read(invocation, files) {
    const texts: string[] = [];
    for (const source of sourcesOf(invocation)) {
      for (const path of await filesAt(source)) {
        if (path === source || path.endsWith('.cfg')) texts.push(await files.read(path));
      }
    }
    return checksOf(httpOrigins(texts.join('\n')));
  },
};
