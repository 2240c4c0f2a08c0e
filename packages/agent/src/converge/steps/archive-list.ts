import { coded } from '@shoal/common';
import { failureOf, type RunCommand } from '../../host/command.js';
import { StepError } from '../../host/step-error.js';
import type { RenderedArchive } from '../model/rendered.js';
import { ArchiveLinks } from './archive-links.js';

/** What an archive's listing contains. */
export interface ArchiveContents {
  readonly entries: number;
  /** Total size of all files. */
  readonly bytes: number;
}

/** One line of a listing. */
interface ArchiveEntry {
  /** As in `ls -l`: `-`, `d`, `l`; `h` for a hard link. */
  readonly kind: string;
  readonly bytes: number;
  readonly name: string;
  /** What a hard link is another name for. */
  readonly original?: string | undefined;
}

const listTimeoutMs = 10 * 60_000;

/**
 * Reads the list of an archive's contents without unpacking it. Throws a StepError if it is too large, has
 * paths outside of the directory or below a link, or contains anything but files, directories and links.
 */
export async function listArchive(step: RenderedArchive, ask: RunCommand): Promise<ArchiveContents> {
  const { source, format, maxBytes, maxEntries } = step;
  const refused = new AbortController();
  const links = new ArchiveLinks(step.strip);
  const unread: string[] = [];
  let contents: ArchiveContents = { entries: 0, bytes: 0 };
  let problem: string | undefined;
  const onLine = (line: string) => {
    if (problem !== undefined) return;
    const entry = format === 'tar' ? parseTarLine(line) : parseZipLine(line);
    if (entry === undefined) {
      unread.push(line);
      return;
    }
    contents = { entries: contents.entries + 1, bytes: contents.bytes + entry.bytes };
    if (contents.entries > maxEntries) problem = `it has more than ${maxEntries} entries (maxEntries)`;
    else if (contents.bytes > maxBytes) problem = `it unpacks to more than ${maxBytes} bytes (maxBytes)`;
    else problem = faultOf(entry);
    links.add(entry.name, entry.kind === 'l', entry.original);
    if (problem !== undefined) refused.abort();
  };
  const command = listCommand(step);
  const result = await ask(command, { timeoutMs: listTimeoutMs, signal: refused.signal, onLine });
  problem ??= links.fault();
  if (problem !== undefined) throw new StepError(coded('archive-rejected', { source, detail: problem }));
  needProgram(step, result.missing);
  const failure = failureOf(command[0] ?? '', result, listTimeoutMs);
  if (failure !== undefined)
    throw new StepError(coded('archive-unreadable', { source, detail: failure }), unread);
  if (format === 'zip') needAll(contents.entries, unread, source);
  else if (unread.some((line) => !line.startsWith('tar: '))) {
    throw new StepError(
      coded('archive-unreadable', { source, detail: 'unexpected output from tar' }),
      unread,
    );
  }
  return contents;
}

function needProgram({ source, format }: RenderedArchive, missing: boolean): void {
  if (!missing) return;
  const hint = format === 'zip' ? '. Install it with a package step before this one' : '';
  throw new StepError(
    coded('archive-not-unpacked', {
      source,
      detail: `${format === 'zip' ? 'unzip' : 'tar'} isn't installed${hint}`,
    }),
  );
}

function listCommand({ source, format }: RenderedArchive): readonly string[] {
  if (format === 'zip') return ['unzip', '-Z', '-s', '-h', source];
  const quoted = ['--force-local', '--quoting-style=c', '--numeric-owner', '--full-time', '--absolute-names'];
  return ['tar', '--list', '--verbose', ...quoted, `--file=${source}`];
}

/** `-rw-r--r-- 0/0   3 2026-11-21 18:47:12 "a/b" -> "c"` */
function parseTarLine(line: string): ArchiveEntry | undefined {
  const match =
    /^(\S)\S{9}\S? +\d+\/\d+ +(\d+)(?:,\d+)? +\S+ +\S+ "((?:[^"\\]|\\.)*)"(?:[^"]*"(.*)"| .*)?$/.exec(line);
  if (match === null) return undefined;
  const [, kind = '', bytes, name = '', target] = match;
  return { kind, bytes: Number(bytes), name, original: kind === 'h' ? target : undefined };
}

/** `-rw-r--r--  3.0 unx        3 tx stor 26-Nov-21 18:47 a/b` */
function parseZipLine(line: string): ArchiveEntry | undefined {
  const match = /^(\S)\S{5,9} +\d+\.\d+ \S+ +(\d+) \S+ +\S+ \S+ \S+ (.*)$/.exec(line);
  if (match === null) return undefined;
  const [, kind = '', bytes, name = ''] = match;
  return { kind, bytes: Number(bytes), name };
}

function faultOf({ kind, name, original = '' }: ArchiveEntry): string | undefined {
  if (!['-', 'd', 'l', 'h'].includes(kind)) return `${name} is not a file, directory or link`;
  if (name.startsWith('/')) return `${name} is an absolute path`;
  if (original.startsWith('/') || original.split('/').includes('..'))
    return `${name} is a hard link to a file outside`;
  return name.split(/[/\\]/).includes('..') ? `${name} is outside the directory` : undefined;
}

/** unzip prints the number of entries, so a line that wasn't understood is noticed. */
function needAll(entries: number, lines: readonly string[], source: string): void {
  const said = /number of entries: (\d+)/.exec(lines.join('\n'))?.[1];
  if (Number(said) === entries) return;
  throw new StepError(coded('archive-unreadable', { source, detail: 'unexpected output from unzip' }), lines);
}
