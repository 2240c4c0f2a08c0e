/** Where a program of a sealed copy differs from the real one. */
export interface Seal {
  /** A process in its network namespace. */
  readonly relayPid: number;
  /** The copies of the paths and volumes that it uses. */
  readonly copies: ReadonlyMap<string, string>;
  /** By path: an earlier version of a file, which it gets instead. */
  readonly formerFiles: ReadonlyMap<string, string>;
  /** The host's Unix sockets. A read-only mount doesn't keep anyone from connecting to one. */
  readonly sockets: readonly string[];
  /** It only gets what production leaves over. */
  readonly yields: boolean;
}

/** How long a copy can outlive its agent. */
export const longestSeconds = 3600;

const replacedKeys =
  /^(StateDirectory|ReadWritePaths|RuntimeDirectory|EnvironmentFile|ExecStop|ExecReload|Standard\w+|WantedBy)=/;

/** It would take a copy of a directory for a lost one. */
const dataGuard = /^ExecStartPre=.*\/etc\/shoal-data\//;

/** The values of a key in a unit's text. */
export function valuesOf(unit: string, key: string): string[] {
  return unit.split('\n').flatMap((line) => (line.startsWith(`${key}=`) ? line.slice(key.length + 1) : []));
}

/** The unit's user. Undefined unless its own sandbox confines it to `writablePaths`, which a seal relies on. */
export function confinedUser(unit: string): string | undefined {
  const user = valuesOf(unit, 'User').at(-1);
  const escapes = /^(Exec\w+=[-@:]*[+!]|(Cache|Logs|Configuration)Directory=|BindPaths=(?!\/run\/%N:))/m;
  const isConfined = valuesOf(unit, 'ProtectSystem').at(-1) === 'strict' && !escapes.test(unit);
  return isConfined && user !== 'root' ? user : undefined;
}

function stateDirectories(unit: string): string[] {
  return valuesOf(unit, 'StateDirectory').map((name) => `/var/lib/${name}`);
}

/** What a confined unit can change on the host. */
export function writablePaths(unit: string): string[] {
  return [...stateDirectories(unit), ...valuesOf(unit, 'ReadWritePaths')];
}

/** The same unit, with its own network and /run, and with copies of all that it may write to. */
export function sealedUnit(unit: string, seal: Seal): string {
  const { relayPid, copies, formerFiles, sockets } = seal;
  const runtime = valuesOf(unit, 'RuntimeDirectory').filter((name) => name !== '%N');
  const writable = writablePaths(unit);
  // The copy of a socket leads nowhere, and its program must be able to replace it.
  const hidden = sockets.filter((socket) => !writable.some((path) => socket.startsWith(`${path}/`)));
  return [
    ...unit.split('\n').filter((line) => !replacedKeys.test(line) && !dataGuard.test(line)),
    '[Service]',
    // PrivateNetwork= is only a warning where systemd can't provide it.
    `NetworkNamespacePath=/proc/${relayPid}/ns/net`,
    'PrivateIPC=yes',
    'PrivateTmp=yes',
    'TemporaryFileSystem=/run',
    'TemporaryFileSystem=/dev/shm:mode=1777',
    ...hidden.map((path) => `InaccessiblePaths=-${path}`),
    ...runtime.map((name) => `BindPaths=/run/%N:/run/${name}`),
    ...writable.map((path) => `BindPaths=${copies.get(path)}:${path}`),
    `Environment=STATE_DIRECTORY=${stateDirectories(unit).join(':')}`,
    ...valuesOf(unit, 'EnvironmentFile').map((path) => `EnvironmentFile=${formerFiles.get(path) ?? path}`),
    ...[...formerFiles].map(([path, former]) => `BindReadOnlyPaths=${former}:${path}`),
    ...commonLines(unit, seal),
  ].join('\n');
}

/** The end of each sealed unit. */
export function commonLines(unit: string, { yields }: Seal): string[] {
  return [
    'RuntimeDirectory=%N',
    'StandardOutput=journal',
    'SyslogIdentifier=%N',
    'Restart=no',
    'TimeoutStopSec=3',
    ...(valuesOf(unit, 'Type').includes('oneshot') ? [] : [`RuntimeMaxSec=${longestSeconds}`]),
    'OOMScoreAdjust=1000',
    ...(yields ? ['Nice=19', 'CPUWeight=1', 'IOSchedulingClass=idle'] : []),
    '',
  ];
}

/**
 * Why a sealed unit has failed, from its properties Result and ExecMainStatus. Undefined: its program never ran, which
 * may be the copy's fault. 125 is podman's own failure, and 200 to 243 are systemd's.
 */
export function failureOfUnit(result: string, status: number): string | undefined {
  if (result === 'timeout') return 'it timed out';
  if (result === 'success') return 'it exited';
  if (result !== 'exit-code') return result === 'resources' ? undefined : 'it was killed';
  return status === 0 || status === 125 || (status >= 200 && status <= 243)
    ? undefined
    : `it exited with ${status}`;
}

/** The named sockets outside of /run and /tmp in the text of /proc/net/unix, as far as a unit can name them. */
export function socketPaths(table: string): string[] {
  const paths = [...table.matchAll(/ (\/[\w./@+-]+)$/gm)].map(([, path = '']) => path);
  return [...new Set(paths)].filter((path) => !/^(\/var)?\/(run|tmp)\//.test(path));
}
