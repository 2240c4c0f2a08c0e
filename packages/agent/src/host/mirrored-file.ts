import { rm, writeFile } from 'node:fs/promises';
import { isMapping, readIfExists, writeFileAtomic } from '@shoal/common';

/*
 * A JSON file that the agent can't do without has a second copy beside it. If the file has a number `serial`, a higher
 * one is newer.
 */

/** `lost`: neither the file nor its copy can be read. */
export type Recovery = 'intact' | 'restored' | 'lost';

export const mirrorOf = (path: string): string => `${path}.copy`;

/** Like `writeFileAtomic`. Calls for one path must not overlap. */
export async function writeMirrored(path: string, text: string): Promise<void> {
  await writeFileAtomic(path, text, { mode: 0o600 });
  await mirror(path, text);
}

/** It isn't synced, because each start writes it again. No copy is better than an outdated one. */
async function mirror(path: string, text: string): Promise<void> {
  await writeFile(mirrorOf(path), text, { mode: 0o600 }).catch(() => rm(mirrorOf(path), { force: true }));
}

/** Restores a damaged or outdated file from its copy. A file that somebody has deleted stays deleted. */
export async function recoverFile(path: string): Promise<Recovery> {
  const [text, copy] = [await readIfExists(path), await readIfExists(mirrorOf(path))];
  if (text === undefined) {
    await rm(mirrorOf(path), { force: true });
    return 'intact';
  }
  const [own, other] = [objectIn(text), objectIn(copy)];
  if (own !== undefined && !(Number(other?.['serial']) > Number(own['serial']))) {
    if (copy !== text) await mirror(path, text);
    return 'intact';
  }
  if (copy === undefined || other === undefined) return 'lost';
  await replaceDamaged(path, copy);
  return 'restored';
}

/** Keeps the present content as `PATH.damaged`. */
export async function replaceDamaged(path: string, text: string): Promise<void> {
  await writeFileAtomic(`${path}.damaged`, (await readIfExists(path)) ?? '', { mode: 0o600 });
  await writeMirrored(path, text);
}

function objectIn(text = ''): Readonly<Record<string, unknown>> | undefined {
  try {
    const value: unknown = JSON.parse(text);
    return isMapping(value) ? value : undefined;
  } catch {
    return undefined;
  }
}
