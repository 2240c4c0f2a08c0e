import { coded } from '@shoal/common';
import { type CommandResult, failureOf, type RunCommand } from '../../host/command.js';
import { StepError, TransientError } from '../../host/step-error.js';
import type { RenderedPackage } from '../model/rendered.js';
import { isTransient } from './transient.js';

/** How apt-get ended. */
export type AptResult = CommandResult;

type Wanted = Pick<RenderedPackage, 'name' | 'version' | 'recommends'>;

const askTimeoutMs = 60_000;
/** The step's own timeout is shorter, unless the blueprint sets another one. */
const timeoutMs = 60 * 60_000;

/** English messages, no questions, and no automatic service restarts. */
export const aptEnvironment: Readonly<Record<string, string>> = {
  LC_ALL: 'C.UTF-8',
  DEBIAN_FRONTEND: 'noninteractive',
  APT_LISTCHANGES_FRONTEND: 'none',
  NEEDRESTART_SUSPEND: '1',
};

/** Options for every apt-get. Its lock timeout only covers locks taken in this very moment. */
const aptOptions: readonly string[] = [
  '--yes',
  '--quiet',
  '--option=DPkg::Lock::Timeout=10',
  '--option=Dpkg::Options::=--force-confdef',
  '--option=Dpkg::Options::=--force-confold',
  '--option=Dpkg::Use-Pty=0',
];

/** Runs apt-get. If it fails because of an interrupted installation, completes that first and retries. */
export async function apt(command: readonly string[], run: RunCommand): Promise<AptResult> {
  const options = { timeoutMs, environment: aptEnvironment };
  const once = () => run(['apt-get', ...aptOptions, ...command], options);
  const result = await once();
  if (result.code === 0) return result;
  const output = result.lines.join('\n');
  if (output.includes('dpkg was interrupted')) {
    await run(['dpkg', '--force-confdef', '--force-confold', '--configure', '--pending'], options);
  } else if (/apt --fix-broken install|apt-get -f install/.test(output)) {
    // A package was unpacked without its dependencies.
    await run(['apt-get', ...aptOptions, '--fix-broken', '--no-remove', 'install'], options);
  } else {
    return result;
  }
  return once();
}

/** A package as an argument of apt. */
export function wordOf(step: Wanted): string {
  return step.version === undefined ? step.name : `${step.name}=${step.version}`;
}

/** The last arguments of `apt-get install`. */
export function installWords(step: Wanted): string[] {
  return [...(step.recommends === false ? ['--no-install-recommends'] : []), wordOf(step)];
}

/** Simulates the installation and returns all of its output. */
export async function simulate(step: Wanted, ask: RunCommand): Promise<AptResult> {
  const lines: string[] = [];
  const onLine = (line: string) => lines.push(line);
  const command = [
    'apt-get',
    'install',
    '--simulate',
    '--allow-downgrades',
    ...aptOptions,
    ...installWords(step),
  ];
  return { ...(await ask(command, { timeoutMs: askTimeoutMs, environment: aptEnvironment, onLine })), lines };
}

/** Whether updating the package lists may help: after any failure, except of dpkg, a lock, the disk or the network. */
export function needsUpdate(result: AptResult): boolean {
  const otherCauses = [/Sub-process \S*dpkg|Could not get lock/, noSpace, noNetwork];
  return result.code === 100 && !otherCauses.some((cause) => cause.test(result.lines.join('\n')));
}

/**
 * Throws a StepError that explains why apt-get failed. `update`: the result of an `apt-get update` just
 * before.
 */
export function mustSucceed(result: AptResult, wanted: Wanted, update?: AptResult): void {
  if (result.missing) throw new StepError(coded('apt-missing', {}));
  const failure = failureOf('apt-get', result, timeoutMs);
  if (failure === undefined) return;
  const [output, updating] = [result.lines.join('\n'), update?.lines.join('\n') ?? ''];
  const reason = reasonOf(output, wanted, updating) ?? `package ${wanted.name}: ${failure}`;
  // With outdated lists, a missing package may only be a temporary problem.
  const passes = isTransient({ text: output, timedOut: result.timedOut }) || isTransient({ text: updating });
  throw new (passes ? TransientError : StepError)(
    coded('package-manager-failed', { detail: reason }),
    result.lines,
  );
}

const noSpace = /No space left on device|don't have enough free space/;

/** apt's messages if servers are unreachable; a 404 is an answer. */
const noNetwork =
  /failure resolving|Could not resolve|Could not connect|Unable to connect|Connection (timed out|failed|refused)|Network is unreachable|No route to host/;

/** Whether apt-get failed because no reachable source has the package. */
export function lacksSource({ lines }: AptResult): boolean {
  return lines.some((line) =>
    /^E: (Unable to locate|Failed to fetch|.*(no installation candidate|was not found))/.test(line),
  );
}

function reasonOf(output: string, { name, version }: Wanted, updating: string): string | undefined {
  if (noSpace.test(output)) {
    return `no space left on the disk for package "${name}"`;
  }
  const [, process = '', program] = /held by process (\d+)(?: \((.+?)\))?/.exec(output) ?? [];
  if (/Could not get lock|Unable to (acquire|lock)/.test(output)) {
    const holder =
      process === '' ? 'another process' : `${program ?? 'another program'} (process ${process})`;
    return `apt is in use by ${holder}`;
  }
  const unreachable = noNetwork.test(updating)
    ? ", and the package servers can't be reached to update the package lists"
    : '';
  if (/Unable to locate package|has no installation candidate/.test(output)) {
    return `package "${name}" isn't in this host's apt sources${unreachable}`;
  }
  if (/Version '.*' for '.*' was not found/.test(output)) {
    return `version ${version} of package "${name}" isn't in this host's apt sources${unreachable}`;
  }
  if (noNetwork.test(output)) return `package "${name}": the package servers can't be reached`;
  if (/Packages need to be removed/.test(output)) {
    return `installing package "${name}" would remove other packages, which can't be undone`;
  }
  const [, broken] = /error processing package (\S+)/.exec(output) ?? [];
  if (broken !== undefined) return scriptFailure(broken, output);
  return undefined;
}

/** Usually the service that the package starts can't start. */
function scriptFailure(name: string, output: string): string {
  const complaint = output
    .split('\n')
    .find((line) => /\[(emerg|alert)\]|in use|cannot bind|can't open|no such file/i.test(line));
  const why = complaint === undefined ? '' : `: ${complaint.trim()}`;
  return `package "${name}" was unpacked, but its installation script failed${why}`;
}
