import { existsSync, readFileSync } from 'node:fs';
import { isWithin } from './is-within.js';

const table = '/proc/self/mountinfo';

/** A line of the kernel's mount table. */
export interface Mount {
  /** It differs if the same place is mounted again. */
  readonly id: string;
  readonly path: string;
  readonly type: string;
}

/** Parses /proc/self/mountinfo. A later mount covers an earlier one at the same path. */
export function parseMountInfo(text: string): Mount[] {
  const character = (_: string, octal: string) => String.fromCharCode(Number.parseInt(octal, 8));
  return text.split('\n').flatMap((line) => {
    const [id = '', , , , path] = line.split(' ');
    const type = line.split(' - ')[1]?.split(' ')[0] ?? '';
    return path === undefined ? [] : { id, path: path.replace(/\\([0-7]{3})/g, character), type };
  });
}

/** It needs no thread, because the kernel answers at once. Only Linux has the table. */
export function readMounts(): Mount[] {
  return existsSync(table) ? parseMountInfo(readFileSync(table, 'utf8')) : [];
}

/** File systems whose calls wait for a server or a program, and so can wait for ever. */
const served = /^(nfs4?|cifs|smb3|ceph|9p|virtiofs|lustre|beegfs|afs|gfs2|ocfs2|fuse(\..*)?)$/;

/** The mount that holds this path, if it is served by a server. It doesn't follow links. */
export function networkMountOf(path: string, mounts: readonly Mount[]): Mount | undefined {
  let found: Mount | undefined;
  for (const mount of mounts) {
    if (isWithin(path, mount.path) && mount.path.length >= (found?.path.length ?? 0)) found = mount;
  }
  // Without its root, the agent couldn't even start the program that asks.
  return found !== undefined && found.path !== '/' && served.test(found.type) ? found : undefined;
}
