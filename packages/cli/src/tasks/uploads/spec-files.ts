import { lstatSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Larger files aren't read, bytes. */
const largestSpec = 16 * 1024 * 1024;

/**
 * Whether a file of the folder `root` is a spec, or a part of a spec folder. Its content decides, because a spec can have
 * any name, and an application can have a cluster.yaml or a folder services/ of its own.
 */
export function isSpecFile(root: string, path: string): boolean {
  if (!/\.ya?ml$/.test(path)) return false;
  const text = textOf(join(root, path));
  if (isWholeSpec(text)) return true;
  const isPart =
    /(^|\/)(services|environments)\/[^/]+$/.test(path) && /^(cluster|services|create):/m.test(text);
  return isPart && isWholeSpec(textOf(join(root, path, '../../cluster.yaml')));
}

function isWholeSpec(text: string): boolean {
  return /^cluster:[ \t]+["']?\w/m.test(text) && /^services:/m.test(text);
}

/** Empty for anything but a file. */
function textOf(path: string): string {
  const stat = lstatSync(path, { throwIfNoEntry: false });
  return stat?.isFile() && stat.size <= largestSpec ? new TextDecoder().decode(readFileSync(path)) : '';
}
