import { chmod, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { coded, privateAptOption, setUpPrivateApt } from '@shoal/common';
import { failureOf } from '../../host/command.js';
import { StepError, TransientError } from '../../host/step-error.js';
import type { StepContext } from '../context/step-handler.js';
import { aptEnvironment } from './apt.js';
import { dnfProblem } from './dnf-output.js';
import { compareUpstream, type Offer, type Offers } from './package-verdict.js';
import { isTransient } from './transient.js';

/** A question to the host's package manager. */
export interface OfferQuery {
  readonly manager: 'dnf' | undefined;
  readonly names: readonly string[];
  /** Download the package lists first. */
  readonly refresh: boolean;
  /** Write lists, caches and logs to a temporary directory, so that the host stays as it is. */
  readonly isDryRun: boolean;
}

type Context = Pick<StepContext, 'ask' | 'signal'>;

/** A plan waits 60 s for a node. */
const timeoutMs = 40_000;

/** What the host's sources offer. Throws a StepError if that can't be found out. */
export async function hostOffers(query: OfferQuery, context: Context): Promise<Offers> {
  const read = query.manager === 'dnf' ? dnfOffers : aptOffers;
  if (!query.isDryRun) return read(query, undefined, context);
  const directory = await mkdtemp(join(tmpdir(), 'shoal-lists-'));
  try {
    // apt downloads as a user of its own.
    await chmod(directory, 0o755);
    return await read(query, directory, context);
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

/** The offers of a source without priorities, where the newest version is installed. */
export function offersOf(
  names: readonly string[],
  packages: readonly { readonly name: string; readonly version: string }[],
): Offers {
  return new Map(
    names.map((name) => {
      const versions = packages.flatMap((one) => (one.name === name ? one.version : []));
      return [name, { candidate: versions.toSorted(compareUpstream).at(-1), versions }];
    }),
  );
}

async function aptOffers(
  query: OfferQuery,
  directory: string | undefined,
  context: Context,
): Promise<Offers> {
  const options: string[] = [];
  if (directory !== undefined && query.refresh) {
    await setUpPrivateApt(directory, { 'Acquire::GzipIndexes': 'true' });
    options.push(privateAptOption(directory));
  } else if (directory !== undefined) {
    options.push('--option=Dir::Cache::pkgcache=', '--option=Dir::Cache::srcpkgcache=');
  }
  const strict = ['--option=APT::Update::Error-Mode=any', '--option=Acquire::Retries=0'];
  if (query.refresh) await outputOf(['apt-get', 'update', '--quiet', ...strict, ...options], context);
  const policy = await outputOf(['apt-cache', 'policy', ...options, ...query.names], context);
  const offers = new Map<string, Offer>();
  for (const [, name = '', block = ''] of policy.matchAll(/^([^\s:]+)\S*:\n((?: .*\n)+)/gm)) {
    const rows = [...block.matchAll(/^ [ *]{3} (\S+) -?\d+/gm)];
    const candidate = /Candidate: (\w\S*)/.exec(block)?.[1];
    const versions = rows.map(([, version = '']) => version);
    const isVirtual = versions.length === 0;
    offers.set(name, isVirtual ? await virtualOffer(name, options, context) : { candidate, versions });
  }
  return offers;
}

/** apt installs a virtual package's provider if there is only one. */
async function virtualOffer(name: string, options: readonly string[], context: Context): Promise<Offer> {
  const shown = await outputOf(['apt-cache', 'showpkg', ...options, name], context);
  const rows = [...(shown.split('Reverse Provides:')[1] ?? '').matchAll(/^([^\s:]+) (\S+)/gm)];
  const providers = [...new Set(rows.map(([, provider = '']) => provider))].sort();
  return { candidate: providers.length === 1 ? rows[0]?.[2] : undefined, versions: [], providers };
}

async function dnfOffers(
  query: OfferQuery,
  directory: string | undefined,
  context: Context,
): Promise<Offers> {
  const moved = ['logdir', 'persistdir', ...(query.refresh ? ['cachedir'] : [])];
  const options = [
    ...(query.refresh ? ['--refresh', '--setopt=*.skip_if_unavailable=0'] : ['--cacheonly']),
    ...(directory === undefined ? [] : moved.map((name) => `--setopt=${name}=${directory}`)),
    '--queryformat=offer %{name} %{evr}\\n',
  ];
  const text = await outputOf(['dnf', 'repoquery', '--assumeyes', ...options, ...query.names], context);
  const rows = [...text.matchAll(/^offer (\S+) (\S+)$/gm)];
  return offersOf(
    query.names,
    rows.map(([, name = '', version = '']) => ({ name, version })),
  );
}

async function outputOf(command: readonly string[], { ask, signal }: Context): Promise<string> {
  const lines: string[] = [];
  const onLine = (line: string) => lines.push(line);
  const result = await ask(command, { timeoutMs, environment: aptEnvironment, signal, onLine });
  const text = `${lines.join('\n')}\n`;
  const failure = failureOf(command.slice(0, 2).join(' '), result, timeoutMs);
  if (failure === undefined) return text;
  if (result.missing) throw new StepError(coded('program-missing', { program: command[0] ?? '' }));
  const passes = isTransient({ text, timedOut: result.timedOut }) || dnfProblem(lines)?.passes;
  const detail = /^(?:E|Error): (.+)/m.exec(text)?.[1] ?? failure;
  throw new (passes ? TransientError : StepError)(coded('package-lookup-failed', { detail }));
}
