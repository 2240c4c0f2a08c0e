import { basename } from 'node:path';
import { podman } from '../container/container-unit.js';
import { NotTried } from './not-tried.js';
import { commonLines, type Seal, valuesOf } from './sealed-unit.js';

/** The options of `podman run` that give a container nothing of its host. */
const keptOptions =
  /^"?--(ulimit|pids-limit|memory|memory-swap|cpus|stop-signal|user|workdir|read-only|hostname|tmpfs|env|entrypoint)=/;

/** What a container mounts. `source`: a path on the host, or the name of a volume. */
export interface Mount {
  readonly source: string;
  readonly target: string;
  readonly options: string;
}

/** A container's unit, or that of one of its tasks. The words are as systemd reads them. */
export interface ContainerUnit {
  readonly options: readonly string[];
  /** The image, and the command. */
  readonly rest: readonly string[];
  /** Has the copies of its files. */
  readonly runtime: string;
  /** All except those copies. */
  readonly mounts: readonly Mount[];
}

/** Undefined for other units. `containerUnit` and `containerTask` write each word of the command on a line. Throws NotTried. */
export function readContainerUnit(unit: string): ContainerUnit | undefined {
  const words = [...unit.matchAll(/^ {2}(\S.*?)(?: \\)?$/gm)].map(([, word = '']) => word);
  const first = words.findIndex((word) => word.startsWith('--name='));
  if (first < 0) return undefined;
  const image = words.findIndex((word, index) => index > first && !/^"?--/.test(word));
  const options = words.slice(first, image);
  if (options.some((word) => word.startsWith('"--volume=')))
    throw new NotTried("a volume's path has unusual characters");
  const runtime = `/run/${valuesOf(unit, 'RuntimeDirectory')[0]}`;
  const mounts = options.flatMap((word) => {
    const [, source, target = '', access = ''] = /^--volume=(.*?):(.*):(.*)$/.exec(word) ?? [];
    return source === undefined || source.startsWith(`${runtime}/`)
      ? []
      : { source, target, options: access };
  });
  return { options, rest: words.slice(image), runtime, mounts };
}

/** The port in the container that a port of its host leads to. */
export function containerPort({ options }: ContainerUnit, port: number): number {
  const published = options.map(
    (word) => new RegExp(`^"?--publish=(?:.*:)?${port}:(\\d+)/tcp`).exec(word)?.[1],
  );
  return Number(published.find(Boolean) ?? port);
}

/** A unit for the same container, in the relay's network, with copies of all `mounts`. */
export function sealedContainer(
  unit: string,
  container: ContainerUnit,
  mounts: readonly Mount[],
  seal: Seal,
): string {
  const { options, rest, runtime } = container;
  const { relayPid, copies, formerFiles } = seal;
  const moved = (text: string): string => text.replaceAll(runtime, '/run/%N');
  const installs = valuesOf(unit, 'ExecStartPre').filter((line) => /^(install|chown|chmod) /.test(line));
  const former = [...formerFiles].filter(([path]) => installs.some((line) => line.split(' ').includes(path)));
  const variables = options.flatMap((word) => /^--env-file=(.*)/.exec(word)?.[1] ?? []);
  const command = [
    ...podman,
    // crun refuses hosts with both versions of cgroups.
    ...(unit.includes('--runtime=runc') ? ['--runtime=runc'] : []),
    ...[
      'run',
      '--name=%N',
      '--rm',
      '--pull=never',
      '--cgroups=split',
      '--no-healthcheck',
      '--log-driver=none',
    ],
    // The copies have no labels of SELinux.
    ...['--security-opt=label=disable', `--network=ns:/proc/${relayPid}/ns/net`],
    ...options.filter((word) => keptOptions.test(word)),
    ...variables.map((path) => `--env-file=${formerFiles.get(path) ?? path}`),
    ...options.filter((word) => word.startsWith(`--volume=${runtime}/`)).map(moved),
    ...mounts.map(
      ({ source, target, options: access }) => `--volume=${copies.get(source)}:${target}:${access}`,
    ),
    ...rest,
  ];
  const isTask = valuesOf(unit, 'Type').includes('oneshot');
  return [
    '[Service]',
    ...(isTask ? ['Type=oneshot', `TimeoutStartSec=${valuesOf(unit, 'TimeoutStartSec')[0]}`] : ['Type=exec']),
    'Delegate=yes',
    'TasksMax=infinity',
    ...valuesOf(unit, 'LimitNOFILE').map((most) => `LimitNOFILE=${most}`),
    'RuntimeDirectoryMode=0700',
    'WorkingDirectory=/run/%N',
    ...installs.map((line) => `ExecStartPre=${moved(line)}`),
    ...former.map(([path, earlier]) => `ExecStartPre=cp ${earlier} /run/%N/${basename(path)}`),
    `ExecStart=${command.join(' ')}`,
    `ExecStopPost=-${podman.join(' ')} rm --force --ignore --time=0 --volumes %N`,
    ...commonLines(unit, seal),
  ].join('\n');
}
