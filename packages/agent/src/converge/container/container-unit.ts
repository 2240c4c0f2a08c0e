import { isIPv6 } from 'node:net';
import { basename } from 'node:path';
import {
  type ContainerSettings,
  type ContainerVolume,
  containerIdentifier,
  containerName,
  type ManifestTask,
  type PublishedPort,
} from '@shoal/common';
import { macAddress } from '../model/occupant.js';
import { taskCommand, terminalOption } from '../model/task-arguments.js';
import { taskKey } from '../model/task-names.js';
import { execLine } from './exec-line.js';
import { podmanRun } from './image-volumes.js';

/** A file of the service's directory that the container reads. */
export interface MountedFile {
  /** On the host. The files of a container have different base names. */
  readonly source: string;
  /** In the container. */
  readonly path: string;
}

/** What a container's unit is made from. None of it is secret. */
export interface ContainerPlan {
  readonly service: string;
  readonly settings: Omit<ContainerSettings, 'registry' | 'secrets' | 'secretEnvironment' | 'files'>;
  /** podman's name for the image. */
  readonly image: string;
  readonly files: readonly MountedFile[];
  /** The file with secret variables. Default: none. */
  readonly variablesFile?: string | undefined;
  readonly stopTimeoutMs: number;
  /** See `hostFacts`. */
  readonly facts: Readonly<Record<string, string>>;
}

/** podman would write its events to the journal, between the container's lines. */
export const podman: readonly string[] = ['podman', '--events-backend=none'];

const defaultPids = 4096;

/**
 * Waits 1, 3, 7, 15 and then 30 s before an automatic restart, if the last start was less than a minute ago.
 * RestartSteps= needs systemd 254, and doesn't start over after a long run. $1: a file with the last delay; $2: the unit.
 */
const backoff = [
  'd=0',
  `if [ -n "$(find "$1" -mmin -1 2>/dev/null)" ] && [ "$(systemctl show -P NRestarts "$2")" != 0 ]`,
  'then read -r d <"$1"; d=$((d < 15 ? d * 2 + 1 : 30)); sleep $d; fi',
  'echo $d >"$1"',
].join('; ');

/**
 * Sends the signal $2 to the container $1. Under AppArmor, podman may only be allowed the signals that stop a container.
 * A stopped one has the process id 0.
 */
const signalProcess = `p=$(${podman.join(' ')} container inspect --format {{.State.Pid}} "$1") && [ "$p" -gt 0 ] && kill -s "$2" "$p"`;

/**
 * The systemd unit that runs a container. A change of its `essential` text restarts the containers of all users when
 * they upgrade their agents. What only the `whole` text has applies from their next start. `former` is the whole text
 * of version 0.2.0.
 *
 * The container gets copies of its files. A bind mount keeps showing a file that was replaced by renaming, so a
 * reload overwrites the copies in place. Anyone can read them, but only root can enter their directory on the host.
 */
export function containerUnit(plan: ContainerPlan, part: 'whole' | 'former' | 'essential'): string {
  const { service, settings, files, stopTimeoutMs } = plan;
  const [name, identifier] = [containerName(service), containerIdentifier(service)];
  const copies = `/run/${identifier}`;
  const copy = (...command: string[]) =>
    files.length === 0 ? [] : [execLine([...command, '-t', copies, ...files.map(({ source }) => source)])];
  const { reloadSignal, reloadCheck = [] } = settings;
  const check = reloadCheck.length === 0 ? [] : [execLine([...podman, 'exec', name, ...reloadCheck])];
  const signal =
    part === 'whole'
      ? ['sh', '-c', signalProcess, 'sh', name, reloadSignal?.replace(/^SIG/, '') ?? '']
      : [...podman, 'kill', `--signal=${reloadSignal}`, name];
  const reload = reloadSignal === undefined ? [] : [...copy('cp'), ...check, execLine(signal)];
  const stopSeconds = Math.ceil(stopTimeoutMs / 1000);
  const options = [...serviceOptions(service), ...(part === 'whole' ? macOption(plan, '') : [])];
  return [
    '# Written by Shoal. Changes are overwritten.',
    '[Unit]',
    `Description=Container of the Shoal service ${service}`,
    'Wants=network-online.target',
    'After=network-online.target remote-fs.target',
    'StartLimitIntervalSec=0',
    '',
    '[Service]',
    'Type=notify',
    'NotifyAccess=all',
    'Delegate=yes',
    'KillMode=mixed',
    'OOMPolicy=stop',
    // The limits apply to the container alone, so that podman can still stop one that has reached them.
    'TasksMax=infinity',
    ...(plan.facts['maxOpenFiles'] === undefined ? [] : [`LimitNOFILE=${plan.facts['maxOpenFiles']}`]),
    'Restart=always',
    'RestartSec=1',
    'SuccessExitStatus=143',
    'TimeoutStartSec=100',
    `TimeoutStopSec=${stopSeconds + 20}`,
    `RuntimeDirectory=${identifier}`,
    'RuntimeDirectoryMode=0700',
    'RuntimeDirectoryPreserve=restart',
    // After an out-of-memory kill, conmon leaves a file there.
    `WorkingDirectory=${copies}`,
    'StandardOutput=null',
    'StandardError=journal',
    `SyslogIdentifier=${identifier}`,
    'SyslogLevel=err',
    // By default, journald drops what exceeds 333 lines a second.
    'LogRateLimitIntervalSec=30s',
    'LogRateLimitBurst=300000',
    `ExecStartPre=-${execLine(['sh', '-c', backoff, 'sh', `${copies}/delay`, `${identifier}.service`])}`,
    ...(part === 'whole' ? startCheck(plan) : []),
    ...copy('install', '-m', '0444').map((line) => `ExecStartPre=${line}`),
    ...permit(plan, copies).map((command) => `ExecStartPre=${execLine(command)}`),
    `ExecStart=${execLine(runCommand(plan, copies, stopSeconds, part !== 'essential', options), ' \\\n  ')}`,
    ...reload.map((line) => `ExecReload=${line}`),
    `ExecStop=-${execLine([...podman, 'stop', '--ignore', name])}`,
    // `--volumes` only removes those without a name.
    `ExecStopPost=-${execLine([...podman, 'rm', '--force', '--ignore', '--time=0', '--volumes', name])}`,
    '',
    '[Install]',
    'WantedBy=multi-user.target',
    '',
  ].join('\n');
}

/** The lines of a unit that runs a task in a container of its own: like the service's, but without ports. */
export function containerTask(plan: ContainerPlan, task: ManifestTask): string[] {
  const { service, files, facts } = plan;
  const name = `${containerName(service)}.${task.name}`;
  // Under the container's name, the task `lock` of a service `upgrade` would take /run/shoal-upgrade.lock.
  const directory = `shoal-task-${taskKey({ service, task: task.name })}`;
  const copies = `/run/${directory}`;
  const own = { ...plan, settings: { ...plan.settings, command: task.command, ports: [] } };
  const copy =
    files.length === 0 ? [] : [['install', '-m', '0444', '-t', copies, ...files.map(({ source }) => source)]];
  const run = runCommand(own, copies, 5, true, [
    `--name=${name}`,
    '--replace',
    '--rm',
    '--pull=never',
    '--cgroups=split',
    '--no-healthcheck',
    '--log-driver=none',
    ...macOption(plan, task.name),
    ...(task.input ? ['--interactive', '--detach-keys=', terminalOption] : []),
  ]);
  return [
    'Delegate=yes',
    'KillMode=mixed',
    'TasksMax=infinity',
    ...(facts['maxOpenFiles'] === undefined ? [] : [`LimitNOFILE=${facts['maxOpenFiles']}`]),
    `RuntimeDirectory=${directory}`,
    'RuntimeDirectoryMode=0700',
    `WorkingDirectory=${copies}`,
    ...startCheck(plan),
    ...[...copy, ...permit(plan, copies)].map((words) => `ExecStartPre=${execLine(words)}`),
    `ExecStart=${execLine(taskCommand(task, run), ' \\\n  ')}`,
    `ExecStopPost=-${execLine([...podman, 'rm', '--force', '--ignore', '--time=0', '--volumes', name])}`,
  ];
}

function startCheck({ settings }: ContainerPlan): string[] {
  return settings.startCheck?.length ? [`ExecStartPre=${execLine(settings.startCheck)}`] : [];
}

/** The commands that give the copies their own modes and owners. A reload keeps them. */
function permit({ files, settings: { permissions = {} } }: ContainerPlan, copies: string): string[][] {
  return files.flatMap(({ source, path }) => {
    const { mode, owner } = permissions[path] ?? {};
    const copy = `${copies}/${basename(source)}`;
    return [...(owner ? [['chown', owner, copy]] : []), ...(mode ? [['chmod', mode, copy]] : [])];
  });
}

function macOption({ service, settings }: ContainerPlan, role: string): string[] {
  return settings.network === 'bridge' ? [`--mac-address=${macAddress(service, role)}`] : [];
}

function serviceOptions(service: string): string[] {
  return [
    `--name=${containerName(service)}`,
    // A power cut leaves the last container behind.
    '--replace',
    '--rm',
    '--detach',
    '--pull=never',
    '--cgroups=split',
    '--sdnotify=conmon',
    '--no-healthcheck',
    '--log-driver=journald',
    `--log-opt=tag=${containerIdentifier(service)}`,
  ];
}

function runCommand(
  plan: ContainerPlan,
  copies: string,
  stopSeconds: number,
  isWhole: boolean,
  options: readonly string[],
): string[] {
  const { service, settings, image, files, facts } = plan;
  const { entrypoint = [], command = [], environment = {}, volumes = [], ports = [], memory } = settings;
  const option = (name: string, value: string | number | boolean | undefined) =>
    value ? [`--${name}=${value}`] : [];
  // A mount inherits `noexec` from /run.
  const exec = (path: string) => (/[1357]/.test(settings.permissions?.[path]?.mode ?? '') ? ',exec' : '');
  // crun refuses hosts with both versions of cgroups.
  const program = [...podman, ...(facts['cgroups'] === 'v1' ? ['--runtime=runc'] : [])];
  // Not the service's own name: in the container, that would hide a host with this name.
  const hostname = isWhole && settings.network === 'bridge' ? containerName(service).slice(0, 63) : undefined;
  return [
    ...(isWhole
      ? podmanRun(program, plan, [...volumes, ...files.map(({ path }) => ({ path }))])
      : [...program, 'run']),
    ...options,
    // podman's own defaults fail on hosts that don't allow raising limits.
    ...ulimit('nofile', facts['maxOpenFiles']),
    ...ulimit('nproc', facts['maxProcesses']),
    `--pids-limit=${settings.pids ?? defaultPids}`,
    ...option('memory', memory),
    ...option('memory-swap', memory),
    ...option('cpus', settings.cpus),
    `--stop-timeout=${stopSeconds}`,
    ...option('stop-signal', settings.stopSignal),
    ...option('user', settings.user),
    ...option('workdir', settings.workingDirectory),
    ...option('read-only', settings.readOnly),
    `--network=${settings.network ?? 'host'}`,
    ...option('hostname', settings.hostname ?? hostname),
    ...ports.map(publishOption),
    ...volumes.map((volume) => volumeOption(service, volume)),
    ...files.map(({ source, path }) => `--volume=${copies}/${basename(source)}:${path}:ro,Z${exec(path)}`),
    ...option('env-file', plan.variablesFile),
    ...Object.entries(environment)
      .map(([name, value]) => `--env=${name}=${value}`)
      .sort(),
    ...(entrypoint.length === 0 ? [] : [`--entrypoint=${JSON.stringify(entrypoint)}`]),
    image,
    ...command,
  ];
}

function ulimit(name: string, most: string | undefined): string[] {
  return most === undefined ? [] : [`--ulimit=${name}=${most}:${most}`];
}

function publishOption({ port, containerPort = port, address, protocol = 'tcp' }: PublishedPort): string {
  const host = address === undefined ? '' : `${isIPv6(address) ? `[${address}]` : address}:`;
  return `--publish=${host}${port}:${containerPort}/${protocol}`;
}

function volumeOption(service: string, { path, name, hostPath, tmpfs, readOnly }: ContainerVolume): string {
  const access = readOnly === true ? 'ro' : 'rw';
  if (tmpfs !== undefined) return `--tmpfs=${path}:${access},size=${tmpfs.replace('iB', '')},mode=1777`;
  return `--volume=${hostPath ?? `${containerName(service)}_${name}`}:${path}:${access}`;
}
