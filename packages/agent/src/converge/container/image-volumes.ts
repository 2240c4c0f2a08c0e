import { type ContainerVolume, containerName } from '@shoal/common';
import type { RenderedExec } from '../model/rendered.js';
import { shellWord } from '../model/task-arguments.js';

/** Shell code for the name of the volume at the path `$p`. A declared name can't begin with an underscore. */
function volumeName(service: string): string {
  const words = '$(printf %s "$p" | tr -c A-Za-z0-9 - | cut -c 2-40)';
  return `${containerName(service)}__${words}-$(printf %s "$p" | sha256sum | cut -c -8)`;
}

/**
 * The command that takes the arguments of `podman run`. podman would give each `VOLUME` of an image a volume that ends
 * with the container. This gives it a lasting one, unless the path is mounted, or below a lasting volume.
 */
export function podmanRun(
  podman: readonly string[],
  { service, image }: { readonly service: string; readonly image: string },
  volumes: readonly ContainerVolume[],
): readonly string[] {
  const covered = volumes.map(
    ({ path, tmpfs, readOnly }) => shellWord(`${path}/`) + (tmpfs === undefined && !readOnly ? '*' : ''),
  );
  const format = '{{range $path, $_ := .Config.Volumes}}{{println $path}}{{end}}';
  const script = [
    "set -f; IFS='\n'",
    `paths=$(${podman.join(' ')} image inspect --format ${shellWord(format)} ${shellWord(image)}) || exit`,
    `for p in $paths; do p=/\${p#/}; p=\${p%/}`,
    `case "$p/" in ${['/', ...covered].join('|')}) ;; *) set -- "--volume=${volumeName(service)}:$p" "$@";; esac; done`,
    `exec ${podman.join(' ')} run --image-volume=ignore "$@"`,
  ];
  return ['sh', '-c', script.join('; '), 'sh'];
}

/**
 * The step that keeps the data of a running container whose next start mounts another volume at the same path: a lasting
 * one in place of one without a name, or a declared one in place of an image's. It renames the volume's directory. The
 * container's mount follows that, so nothing is copied, and no later write is lost.
 */
export function keepVolumesStep(service: string, volumes: readonly ContainerVolume[]): RenderedExec {
  const name = containerName(service);
  const declared = volumes.flatMap(({ path, name: own }) =>
    own === undefined ? [] : `${shellWord(path)}) new=${name}_${own} ;;`,
  );
  const format = '{{range .Mounts}}{{if .Name}}{{println .Name .Destination}}{{end}}{{end}}';
  const script = `set -e
    directory() { podman volume inspect --format '{{.Mountpoint}}' "$1"; }
    podman container inspect --format '${format}' ${name} 2> /dev/null | while read -r old p; do
      case $old in '' | ${name}_[!_]*) continue ;; esac
      p=/\${p#/}; p=\${p%/}
      case $p in ${declared.join(' ')} *) new=${volumeName(service)} ;; esac
      [ "$new" != "$old" ] || continue
      from=$(directory "$old")
      [ ! -L "$from" ] || continue
      if podman volume exists "$new" && [ -n "$(ls -A "$(directory "$new")")" ]; then continue; fi
      [ "$1" = move ] || exit 1
      podman volume exists "$new" || podman volume create "$new" > /dev/null
      to=$(directory "$new")
      mv -T "$from" "$to"
      ln -s "$to" "$from"
      sync "\${to%/*}" "\${from%/*}"
    done`;
  return {
    type: 'exec',
    id: 'container.volumes',
    check: ['sh', '-c', script, 'sh', 'check'],
    command: ['sh', '-c', script, 'sh', 'move'],
    // The link leads the earlier unit to the same files.
    undo: ['true'],
    environment: {},
    timeoutMs: 60_000,
  };
}

/** A unit without the command before the arguments of `podman run`, which a running container doesn't depend on. */
export function withoutLauncher(unit: string): string {
  return unit.replace(/^ExecStart=.*?(?=^ +--name=)/ms, '');
}
