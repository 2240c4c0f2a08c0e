import { containerName } from '@shoal/common';
import type { RunCommand } from '../../host/command.js';
import type { Mount } from './sealed-container.js';

/** The lasting volumes of a running container's image, which its unit doesn't name. */
export async function imageVolumes(run: RunCommand, service: string): Promise<Mount[]> {
  const name = containerName(service);
  const format = '{{range .Mounts}}{{println .Name .Destination}}{{end}}';
  return (await rowsOf(run, ['container', 'inspect', '--format', format, name])).flatMap(
    ([source = '', target = '']) => (source.startsWith(`${name}__`) ? { source, target, options: 'rw' } : []),
  );
}

/** The directories of all volumes, by their names. */
export async function volumeDirectories(run: RunCommand): Promise<Map<string, string>> {
  const rows = await rowsOf(run, ['volume', 'ls', '--format', '{{.Name}} {{.Mountpoint}}']);
  return new Map(rows.map(([name = '', directory = '']) => [name, directory]));
}

async function rowsOf(run: RunCommand, words: readonly string[]): Promise<string[][]> {
  let text = '';
  const onOutput = (chunk: Buffer): void => {
    text += chunk;
  };
  await run(['podman', ...words], { timeoutMs: 60_000, onOutput });
  return text.split('\n').map((line) => line.split(' '));
}
