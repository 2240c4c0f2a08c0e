import type { ContainerVolume } from '@shoal/common';
import { shellWord } from '../model/task-arguments.js';

/**
 * The command that takes the arguments of `podman run`. podman gives each `VOLUME` of an image a volume that ends with
 * the container, even below a lasting one. If the image has such a path, this passes only its other paths to podman.
 */
export function podmanRun(
  podman: readonly string[],
  image: string,
  volumes: readonly ContainerVolume[],
): readonly string[] {
  const lasting = volumes.filter(({ tmpfs, readOnly }) => tmpfs === undefined && readOnly !== true);
  if (lasting.length === 0) return [...podman, 'run'];
  const mounted = volumes.map(({ path }) => shellWord(`${path}/`)).join('|');
  const below = lasting.map(({ path }) => `${shellWord(`${path}/`)}*`).join('|');
  const format = '{{range $path, $_ := .Config.Volumes}}{{println $path}}{{end}}';
  const each = (cases: string) =>
    `for p in $paths; do case "\${p%/}/" in ${mounted}) ;; ${cases};; esac; done`;
  const script = [
    "set -f; IFS='\n'; below=",
    `paths=$(${podman.join(' ')} image inspect --format ${shellWord(format)} ${shellWord(image)}) || exit`,
    each(`${below}) below=yes`),
    'if [ -n "$below" ]; then set -- --image-volume=ignore "$@"',
    each(`${below}) ;; *) set -- "--volume=$p" "$@"`),
    'fi',
    `exec ${podman.join(' ')} run "$@"`,
  ];
  return ['sh', '-c', script.join('; '), 'sh'];
}
