import { readFile } from 'node:fs/promises';
import { coded } from '@shoal/common';
import { type CommandResult, failureOf, type RunCommand } from '../../host/command.js';
import { StepError, TransientError } from '../../host/step-error.js';
import { lockHolder, type Waiter, waitForLock } from './apt-lock.js';
import { dnfProblem, readTransaction, type Transaction } from './dnf-output.js';

/** The step's own timeout is shorter, unless the blueprint sets another one. */
const options = { timeoutMs: 60 * 60_000, environment: { LC_ALL: 'C.UTF-8' } };

/** What rpm changes with every package: in SQLite since RHEL 9, before that in Berkeley DB. */
export const rpmDatabase: readonly string[] = ['/var/lib/rpm/rpmdb.sqlite', '/var/lib/rpm/Packages'];

const rpmLocks = ['/var/lib/rpm/.rpm.lock', '/usr/lib/sysimage/rpm/.rpm.lock'];
/** dnf's own locks hold the id of its process. */
const pidFiles = [
  '/var/lib/dnf/rpmdb_lock.pid',
  '/var/cache/dnf/metadata_lock.pid',
  '/var/cache/dnf/download_lock.pid',
];

/** Waits until no other process uses dnf or rpm. Rejects with a TransientError if it takes too long. */
export function waitForDnf(waiter: Waiter, mostWaitMs?: number): Promise<void> {
  return waitForLock('dnf', dnfUser, waiter, mostWaitMs);
}

async function dnfUser(): Promise<string | undefined> {
  const read = async (path: string) => (await readFile(path, 'utf8').catch(() => '')).trim();
  for (const file of pidFiles) {
    const pid = await read(file);
    const program = /^\d+$/.test(pid) ? await read(`/proc/${pid}/comm`) : '';
    if (program !== '') return `${program} (process ${pid})`;
  }
  return lockHolder(rpmLocks);
}

/** Runs dnf without questions, and returns its last lines. Throws a StepError that starts with `subject`. */
export async function dnf(
  words: readonly string[],
  subject: string,
  run: RunCommand,
): Promise<readonly string[]> {
  const result = await run(['dnf', '--assumeyes', ...words], options);
  if (result.code !== 0) throw errorOf('dnf', subject, result);
  return result.lines;
}

/** What `dnf` would do with these arguments. Throws like it. */
export async function simulate(
  words: readonly string[],
  subject: string,
  ask: RunCommand,
): Promise<Transaction> {
  const lines: string[] = [];
  const result = await ask(['dnf', '--assumeno', ...words], {
    ...options,
    onLine: (line) => lines.push(line),
  });
  // Its exit code is also 1 if all is well, because the answer was no.
  const transaction = readTransaction(lines);
  if (transaction === undefined) throw errorOf('dnf', subject, result);
  return transaction;
}

/** The installed version, such as `1:1.20.1-14.el9`; null if there is none. */
export async function rpmVersion(name: string, ask: RunCommand): Promise<string | null> {
  const result = await ask(['rpm', '--query', '--queryformat=version %{EVR}\\n', name], options);
  const text = result.lines.join('\n');
  // rpm also says "not installed" if it can't read its database.
  if (result.code === 1 && !/^error: /m.test(text)) return null;
  const [, version] = /^version (\S+)$/m.exec(text) ?? [];
  if (version === undefined) throw errorOf('rpm', `package ${name}`, result);
  return version;
}

/**
 * Removes these packages, except those that others need: dnf would remove the others too.
 * Resolves with the names of those that stay.
 */
export async function erase(names: readonly string[], run: RunCommand): Promise<readonly string[]> {
  const isErased = async (some: readonly string[]): Promise<boolean> => {
    const result = await run(['rpm', '--erase', ...some], options);
    if (result.code === 0 || result.lines.includes('error: Failed dependencies:')) return result.code === 0;
    throw errorOf('rpm', `package ${some[0]}`, result);
  };
  if (names.length === 0 || (await isErased(names))) return [];
  const kept: string[] = [];
  for (const name of names) if (!(await isErased([name]))) kept.push(name);
  return kept.length === names.length ? kept : erase(kept, run);
}

function errorOf(program: string, subject: string, result: CommandResult): StepError {
  const problem = dnfProblem(result.lines);
  const reason =
    problem?.reason ?? failureOf(program, result, options.timeoutMs) ?? `unexpected output of ${program}`;
  return new (problem?.passes ? TransientError : StepError)(
    coded('package-manager-failed', { detail: `${subject}: ${reason}` }),
    result.lines,
  );
}
