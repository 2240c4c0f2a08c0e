import { readFile, readlink } from 'node:fs/promises';
import { basename } from 'node:path';
import { parseEnv } from 'node:util';
import { type AdoptableProgram, coded } from '@shoal/common';
import { failureOf, type RunCommand } from '../../host/command.js';
import { StepError } from '../../host/step-error.js';
import { haproxy } from './haproxy.js';
import { maskSecrets } from './inline-secrets.js';
import { krakend } from './krakend.js';
import { nginx } from './nginx.js';
import type { Invocation, Program } from './program.js';

/** The programs by name. */
export const programs: Readonly<Record<AdoptableProgram, Program>> = { nginx, haproxy, krakend };

const timeoutMs = 30_000;
/** Variables that choose which code is loaded. The unit's user may own the files that they name. */
const loadsCode = /^(PATH$|GCONV_PATH$|LD_|BASH_)/;

/** A systemd unit whose main process is one of the programs. */
export interface RunningUnit extends Invocation {
  readonly pid: number;
  readonly canReload: boolean;
  /**
   * Lets the program check its configuration, with the unit's user and environment. `wrapper` is a command that
   * runs the check. Throws a StepError that starts with `what`.
   */
  validate(what: string, wrapper?: readonly string[]): Promise<void>;
}

/** The executable of a process, also after an upgrade replaced it; empty if it has ended. */
export async function executableOf(pid: number): Promise<string> {
  return (await readlink(`/proc/${pid}/exe`).catch(() => '')).replace(/ \(deleted\)$/, '');
}

/** Undefined if the unit doesn't run this program as its main process. */
export async function runningUnit(
  program: AdoptableProgram,
  unit: string,
  run: RunCommand,
): Promise<RunningUnit | undefined> {
  const properties = '--property=MainPID,User,WorkingDirectory,Environment,EnvironmentFiles,CanReload';
  const { lines } = await run(['systemctl', 'show', properties, '--', unit], { timeoutMs });
  const all = (name: string) =>
    lines.filter((line) => line.startsWith(`${name}=`)).map((line) => line.slice(name.length + 1));
  const one = (name: string) => all(name)[0] ?? '';
  const pid = Number(one('MainPID'));
  const executable = await executableOf(pid);
  if (basename(executable) !== program) return undefined;
  const directory = /\/.*/.exec(one('WorkingDirectory'))?.[0] ?? '/';
  const environment = await environmentOf(one('Environment'), all('EnvironmentFiles'));
  // These are set last, after root's own commands. The others may be secret, and stay off the command line.
  const variables = Object.entries(environment);
  const late = variables.filter(([name]) => loadsCode.test(name)).map((entry) => entry.join('='));
  const others = Object.fromEntries(variables.filter(([name]) => !loadsCode.test(name)));
  const command = [...(one('User') === '' ? [] : await asUserOf(pid)), 'env', ...late, executable];
  // With FC_OUT, KrakenD's check would write a file.
  const options = { timeoutMs, directory, environment: { ...others, FC_OUT: '' } };
  const invocation: Invocation = {
    directory,
    environment,
    words: (await readFile(`/proc/${pid}/cmdline`, 'utf8')).split('\0').filter(Boolean),
    ask: async (...words) => (await run([...command, ...words], options)).lines.join('\n'),
  };
  const validate: RunningUnit['validate'] = async (what, wrapper = []) => {
    const result = await run(
      [...wrapper, ...command, ...programs[program].checkArguments(invocation)],
      options,
    );
    const failure = failureOf(program, result, timeoutMs);
    if (failure === undefined) return;
    const output = result.lines.map(maskSecrets);
    const detail = output.find((line) => /emerg|alert|error/i.test(line)) ?? failure;
    throw new StepError(coded('adopted-config-invalid', { what, detail }), output);
  };
  return { ...invocation, pid, canReload: program !== 'krakend' && one('CanReload') === 'yes', validate };
}

/** The start of a command that runs with the user, groups and capabilities of a process. */
async function asUserOf(pid: number): Promise<string[]> {
  const status = await readFile(`/proc/${pid}/status`, 'utf8');
  const field = (name: string) => new RegExp(`^${name}:(.*)`, 'm').exec(status)?.[1]?.match(/\w+/g) ?? [];
  const [[uid], [gid], [ambient = '0']] = [field('Uid'), field('Gid'), field('CapAmb')];
  // nginx's check binds its ports.
  const netBindService = 1n << 10n;
  const capabilities =
    BigInt(`0x${ambient}`) & netBindService
      ? ['--inh-caps=+net_bind_service', '--ambient-caps=+net_bind_service']
      : [];
  return [
    'setpriv',
    `--reuid=${uid}`,
    `--regid=${gid}`,
    `--groups=${[gid, ...field('Groups')].join()}`,
    ...capabilities,
  ];
}

/** From the unit and not from the process, because nginx and HAProxy change their own environment. */
async function environmentOf(assignments: string, files: readonly string[]): Promise<Record<string, string>> {
  const environment: Record<string, string> = {};
  for (const [word, quoted] of assignments.matchAll(/"((?:[^"\\]|\\.)*)"|\S+/g)) {
    const [name = '', ...value] = (quoted?.replace(/\\(.)/g, '$1') ?? word).split('=');
    environment[name] = value.join('=');
  }
  for (const file of files) {
    const text = await readFile(file.replace(/ \(ignore_errors=\w+\)$/, ''), 'utf8').catch(() => '');
    Object.assign(environment, parseEnv(text));
  }
  return environment;
}
