import { coded, messageOf } from '@shoal/common';
import { failureOf, type RunCommand } from '../../host/command.js';
import { StepError } from '../../host/step-error.js';
import type { RenderedArchive } from '../model/rendered.js';
import { ArchiveLinks } from './archive-links.js';
import { zipEntries } from './zip.js';

/* The host's tar lists an archive because it also unpacks it: a library could see other entries than it does. */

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
  const links = new ArchiveLinks(step.strip);
  let contents: ArchiveContents = { entries: 0, bytes: 0 };
  let problem: string | undefined;
  const accepts = (entry: ArchiveEntry): boolean => {
    if (problem !== undefined) return false;
    contents = { entries: contents.entries + 1, bytes: contents.bytes + entry.bytes };
    if (contents.entries > maxEntries) problem = `it has more than ${maxEntries} entries (maxEntries)`;
    else if (contents.bytes > maxBytes) problem = `it unpacks to more than ${maxBytes} bytes (maxBytes)`;
    else problem = faultOf(entry);
    links.add(entry.name, entry.kind === 'l', entry.original);
    return problem === undefined;
  };
  const failure = await (format === 'zip' ? listZip(source, accepts) : listTar(source, accepts, ask));
  problem ??= links.fault();
  if (problem !== undefined) throw new StepError(coded('archive-rejected', { source, detail: problem }));
  if (failure !== undefined) throw failure;
  return contents;
}

/** Takes the next entry. False: the listing can end. */
type Accepts = (entry: ArchiveEntry) => boolean;

async function listZip(source: string, accepts: Accepts): Promise<StepError | undefined> {
  try {
    for await (const entry of zipEntries(source)) if (!accepts(entry)) break;
    return undefined;
  } catch (thrown) {
    return new StepError(coded('archive-unreadable', { source, detail: messageOf(thrown) }));
  }
}

async function listTar(source: string, accepts: Accepts, ask: RunCommand): Promise<StepError | undefined> {
  const refused = new AbortController();
  const unread: string[] = [];
  const onLine = (line: string) => {
    const entry = parseTarLine(line);
    if (entry === undefined) unread.push(line);
    else if (!accepts(entry)) refused.abort();
  };
  const quoted = ['--force-local', '--quoting-style=c', '--numeric-owner', '--full-time', '--absolute-names'];
  const command = ['tar', '--list', '--verbose', ...quoted, `--file=${source}`];
  const result = await ask(command, { timeoutMs: listTimeoutMs, signal: refused.signal, onLine });
  if (result.missing)
    return new StepError(coded('archive-not-unpacked', { source, detail: "tar isn't installed" }));
  const unexpected = unread.some((line) => !line.startsWith('tar: '))
    ? 'unexpected output from tar'
    : undefined;
  const detail = failureOf('tar', result, listTimeoutMs) ?? unexpected;
  return detail === undefined
    ? undefined
    : new StepError(coded('archive-unreadable', { source, detail }), unread);
}

/** `-rw-r--r-- 0/0   3 2026-11-21 18:47:12 "a/b" -> "c"` */
function parseTarLine(line: string): ArchiveEntry | undefined {
  const match =
    /^(\S)\S{9}\S? +\d+\/\d+ +(\d+)(?:,\d+)? +\S+ +\S+ "((?:[^"\\]|\\.)*)"(?:[^"]*"(.*)"| .*)?$/.exec(line);
  if (match === null) return undefined;
  const [, kind = '', bytes, name = '', target] = match;
  return { kind, bytes: Number(bytes), name, original: kind === 'h' ? target : undefined };
}

function faultOf({ kind, name, original = '' }: ArchiveEntry): string | undefined {
  if (!['-', 'd', 'l', 'h'].includes(kind)) return `${name} is not a file, directory or link`;
  if (name.startsWith('/')) return `${name} is an absolute path`;
  if (original.startsWith('/') || original.split('/').includes('..'))
    return `${name} is a hard link to a file outside`;
  return name.split(/[/\\]/).includes('..') ? `${name} is outside the directory` : undefined;
}
