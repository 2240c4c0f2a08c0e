import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const packages = join(import.meta.dirname, '../../../packages');

/** The service names that could meet a path: each of its parts, also without an ending or Shoal's prefix. */
export function namesIn(path: string): string[] {
  return path
    .split(/[/.]/)
    .flatMap((part) => [part, part.replace(/^shoal-/, '')])
    .filter((name) => /^[a-z][a-z0-9-]{0,62}$/.test(name));
}

/** Those in the sources of agent and controller: in each text without spaces, on a line that builds or names a path. */
export function namesInSources(): string[] {
  return ['agent', 'controller'].flatMap((name) => {
    const sources = join(packages, name, 'src');
    return readdirSync(sources, { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith('.ts') && !file.includes('.test.'))
      .flatMap((file) => readFileSync(join(sources, file), 'utf8').split('\n'))
      .filter((line) => pathLine.test(line))
      .flatMap((line) => [...line.matchAll(/['`]([\w./${}-]+)['`]/g)])
      .flatMap(([, text = '']) => namesIn(text));
  });
}

const pathLine =
  /(?<!\.)\bjoin\(|['`]\/(run|etc|var)\/|\w(File|Directory|Folder|Path|Prefix)s?(: string)? = |\.json'/;
