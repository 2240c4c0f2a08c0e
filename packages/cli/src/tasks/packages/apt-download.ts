import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmod, mkdtemp, readdir, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import {
  diskError,
  plainText,
  privateAptOption,
  readTextFile,
  ShoalError,
  setUpPrivateApt,
  withPlainLineEnds,
} from '@shoal/common';

/** What to download. */
export interface Download {
  /** `nginx` or `nginx=1.22.1-9`. */
  readonly wanted: readonly string[];
  readonly architecture: string;
  /** The text of apt sources, in either of apt's formats. Default: this computer's sources. */
  readonly sources?: string | undefined;
  readonly signal?: AbortSignal;
  readonly onProgress?: (line: string) => void;
}

/**
 * Downloads packages with all their dependencies. apt sees a host on which nothing is installed, and verifies
 * signatures and checksums. The files are deleted after `use`.
 */
export async function withDownloaded<T>(
  download: Download,
  use: (files: readonly string[]) => Promise<T>,
): Promise<T> {
  const invalid = download.wanted.find((word) => !/^[a-z0-9][a-z0-9+.-]*[a-z0-9+](=[\w.+:~-]+)?$/.test(word));
  if (invalid !== undefined) {
    throw new ShoalError(
      'argument-invalid',
      `Expected a package as NAME or NAME=VERSION, found "${plainText(invalid)}"`,
    );
  }
  const work = await mkdtemp(join(tmpdir(), 'shoal-fetch-'));
  try {
    await setUp(work, download);
    const apt = (what: string, ...args: string[]) =>
      aptGet(what, [privateAptOption(work), ...args], download);
    await apt('update the package lists', 'update');
    const files = new Set<string>();
    // One at a time, because packages for different nodes may conflict.
    for (const word of download.wanted) {
      await apt(`fetch ${word}`, 'install', '--download-only', word);
      // apt verifies the files of a local mirror, but doesn't copy them.
      for (const line of await apt(`fetch ${word}`, 'install', '--print-uris', word)) {
        const [, url] = /^'(file:.+)' /.exec(line) ?? [];
        if (url !== undefined) files.add(fileURLToPath(url));
      }
    }
    const archives = join(work, 'archives');
    for (const name of await readdir(archives)) if (name.endsWith('.deb')) files.add(join(archives, name));
    return await use([...files]);
  } catch (error) {
    throw diskError(error, work);
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}

/** Reads a file with apt sources, of at most 1 MiB. */
export async function readSources(path: string): Promise<string> {
  const found = await stat(path).catch(() => undefined);
  if (!found?.isFile()) throw new ShoalError('file-not-found', `No such file: ${path}`);
  if (found.size > 1024 ** 2) throw new ShoalError('file-too-large', `${path} is larger than 1 MiB`);
  const text = withPlainLineEnds(await readTextFile(path));
  if (/^\s*(deb\s|Types:)/im.test(text)) return text;
  throw new ShoalError('argument-invalid', `${path} has no apt source`, {
    hint: 'Expected lines like: deb http://deb.debian.org/debian bookworm main',
  });
}

async function setUp(work: string, { architecture, sources }: Download): Promise<void> {
  await writeFile(join(work, 'status'), '');
  const list = join(work, /^Types:/im.test(sources ?? '') ? 'given.sources' : 'given.list');
  if (sources !== undefined) await writeFile(list, sources, { mode: 0o600 });
  await setUpPrivateApt(work, {
    'Dir::State::status': join(work, 'status'),
    'Dir::State::extended_states': join(work, 'extended_states'),
    'Dir::Log': work,
    'APT::Architecture': architecture,
    'APT::Architectures': architecture,
    'APT::Install-Recommends': 'false',
    'APT::Install-Suggests': 'false',
    // Otherwise a name with a dot is a regular expression.
    'APT::Cmd::Pattern-Only': 'true',
    // Without the list of security updates, apt would choose outdated versions.
    'APT::Update::Error-Mode': 'any',
    'APT::Get::AllowUnauthenticated': 'false',
    'Acquire::AllowInsecureRepositories': 'false',
    'Acquire::GzipIndexes': 'false',
    ...(sources === undefined
      ? {}
      : { 'Dir::Etc::sourcelist': list, 'Dir::Etc::sourceparts': '/dev/null', 'APT::Default-Release': '' }),
  });
  // apt downloads as a user of its own.
  for (const name of ['.', 'lists', 'archives']) await chmod(join(work, name), 0o755);
}

async function aptGet(
  what: string,
  args: readonly string[],
  { signal, onProgress }: Download,
): Promise<string[]> {
  const child = spawn('apt-get', ['--yes', '--quiet', ...args], {
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...process.env, LC_ALL: 'C.UTF-8' },
    signal,
  });
  const lines: string[] = [];
  for (const input of [child.stdout, child.stderr]) {
    createInterface({ input }).on('line', (line) => {
      lines.push(line);
      if (/^(Get|Err):/.test(line)) onProgress?.(plainText(line));
    });
  }
  const [code] = await once(child, 'close').catch((cause: unknown) => {
    signal?.throwIfAborted();
    throw new ShoalError(
      'package-command-impossible',
      "apt-get is needed to fetch packages, but it can't be started",
      {
        hint: 'Run this on Debian or Ubuntu: shoal package fetch --dir FOLDER',
        cause,
      },
    );
  });
  if (code === 0) return lines;
  const problems = lines
    .filter((line) => /^[EW]: |Depends: /.test(line))
    .slice(0, 10)
    .map((line) => plainText(line));
  const message = [`apt couldn't ${what}`, ...problems].join('\n  ');
  throw new ShoalError('package-fetch-failed', message, { hint: remedy(message) });
}

function remedy(message: string): string {
  if (/No space left|enough free space/.test(message))
    return `Free up space in ${tmpdir()}, or set TMPDIR to another folder.`;
  if (/not signed|NO_PUBKEY|Release file/.test(message)) {
    return 'Each source must be signed with a key that apt knows. Check its address and its Signed-By option.';
  }
  return 'Check the names and the apt sources, or name other sources with --sources. Without internet, run "shoal package fetch --dir FOLDER" on another computer, then "shoal package add FOLDER" here.';
}
