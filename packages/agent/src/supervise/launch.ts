import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { coded } from '@shoal/common';
import { commandEnvironment } from '../host/command.js';
import { mirrorOf } from '../host/mirrored-file.js';
import { isAlive, type ProcessIdentity, parseStat } from '../host/proc-stat.js';
import { StepError } from '../host/step-error.js';
import { tryRead } from '../host/try-read.js';
import type { ProcessSpec } from './supervisor.js';

/**
 * The shell records its own identity (boot id and its line of /proc/PID/stat) and then becomes the program.
 * So the file exists before the program runs, and the next agent finds the process even if this one is killed
 * in between. The program also starts if the file can't be written.
 */
const noteAndBecome =
  'note=$1 copy=$2; shift 2; IFS= read -r boot </proc/sys/kernel/random/boot_id; IFS= read -r stat </proc/$$/stat; ' +
  '(umask 077; for file in "$note" "$copy"; do printf "%s %s\\n" "$boot" "$stat" >"$file"; done); exec "$@"';

/** Creates the working directory, and reports a missing program more clearly than a shell would. */
export async function prepareLaunch(spec: ProcessSpec): Promise<void> {
  const program = spec.command?.[0];
  if (program === undefined) {
    throw new StepError(coded('command-undefined', { service: spec.service }));
  }
  await mkdir(spec.directory, { recursive: true, mode: 0o700 });
  if (!isInstalled(program)) throw new StepError(coded('program-missing', { program }));
}

/** For a path, or a name to find in a service's PATH. */
export function isInstalled(program: string): boolean {
  if (program.includes('/')) return existsSync(program);
  const path = commandEnvironment()['PATH'] ?? '';
  return path.split(delimiter).some((directory) => existsSync(join(directory, program)));
}

/** Starts a service's program in its own session. Both outputs go to the given file descriptor. */
export function launch(spec: ProcessSpec, note: string, output: number): ChildProcess {
  return spawn('/bin/sh', ['-c', noteAndBecome, 'shoal', note, mirrorOf(note), ...(spec.command ?? [])], {
    cwd: spec.directory,
    env: commandEnvironment(spec.environment),
    stdio: ['ignore', output, output],
    detached: true,
  });
}

/** File with the identity of a service's process. */
export function noteOf(directory: string, service: string): string {
  return join(directory, `${service}.pid`);
}

/** The process in this file; undefined if there is none. */
export function readNote(path: string): ProcessIdentity | undefined {
  return tryRead(() => parseNote(readFileSync(path, 'utf8')));
}

/** For `recoverFile`: of two notes, the one whose process runs is the newer one. */
export function noteVersion(text: string): number {
  return Number(isAlive(parseNote(text)));
}

function parseNote(text: string): ProcessIdentity {
  const [bootId = '', ...rest] = text.trim().split(' ');
  const stat = parseStat(rest.join(' '));
  const pid = Number(rest[0]);
  if (stat === undefined || !Number.isInteger(pid) || !text.endsWith('\n'))
    throw new Error('the note is incomplete');
  return { pid, startTicks: stat.startTicks, bootId };
}
