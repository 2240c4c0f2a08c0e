import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { sha256 } from '@shoal/common';
import type { Follows, NotifyingFiles, RenderedService } from '../model/rendered.js';
import type { ConvergeState } from '../model/state.js';
import type { HostAddresses } from './host-addresses.js';

/** No certificate is this large. */
const mostBytes = 4 * 1024 * 1024;
const mostFiles = 2000;

/** The file at a path, or all files in a directory. */
export async function filesIn(path: string): Promise<readonly string[]> {
  const found = await stat(path).catch(() => undefined);
  if (found?.isDirectory() !== true) return [path];
  const names = await readdir(path).catch(() => []);
  return names
    .sort()
    .slice(0, mostFiles)
    .map((name) => join(path, name));
}

/** The content of a file; undefined if it doesn't exist or is too large. */
export async function contentOf(path: string): Promise<Buffer | undefined> {
  const found = await stat(path).catch(() => undefined);
  if (found?.isFile() !== true || found.size > mostBytes) return undefined;
  return readFile(path).catch(() => undefined);
}

async function digestAt(path: string): Promise<string> {
  const files = await filesIn(path);
  const digests = await Promise.all(files.map(async (file) => sha256((await contentOf(file)) ?? '')));
  return digests.length === 1 ? (digests[0] ?? '') : sha256(digests.join(' '));
}

/**
 * The current state of what a service follows. The keys fit into the sentence `... changed`. `before` is used
 * for host names that can't be resolved now.
 */
export async function followedNow(
  follows: Follows,
  before: NotifyingFiles,
  addresses: HostAddresses,
): Promise<NotifyingFiles> {
  const { files, hosts, notify } = follows;
  const found: Record<string, NotifyingFiles[string]> = {};
  for (const path of files) found[path] = { digest: await digestAt(path), notify };
  for (const host of hosts) {
    const name = `the addresses of ${host}`;
    const known = before[name]?.digest.split(' ').filter((address) => address !== '') ?? [];
    found[name] = { digest: (await addresses.ask(host, known)).join(' '), notify };
  }
  return found;
}

/** Adds the current state of what the services follow to their digests. */
export async function withFollowed(
  services: readonly RenderedService[],
  { services: inForce }: ConvergeState,
  addresses: HostAddresses,
): Promise<readonly RenderedService[]> {
  return Promise.all(
    services.map(async (service) => {
      const { follows, name } = service;
      if (follows === undefined || follows.files.length + follows.hosts.length === 0) return service;
      const before = inForce.find((known) => known.name === name)?.files ?? {};
      const followed = await followedNow(follows, before, addresses);
      return { ...service, followed, digest: sha256(`${service.digest} ${JSON.stringify(followed)}`) };
    }),
  );
}
