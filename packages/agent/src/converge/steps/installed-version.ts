import { stat } from 'node:fs/promises';
import { coded } from '@shoal/common';
import { isReal, type RunCommand } from '../../host/command.js';
import { StepError } from '../../host/step-error.js';
import { aptEnvironment as environment } from './apt.js';

const askTimeoutMs = 60_000;
/** What dpkg changes with every package: its database, and the directory of pending changes. */
const database = ['/var/lib/dpkg/status', '/var/lib/dpkg/updates'];
const mostRemembered = 200;

interface Answer {
  readonly state: string;
  readonly version: string | null;
}

const remembered = new Map<string, Answer>();

/** Installed version of a package; null if not installed. dpkg is only asked if its database has changed. */
export async function installedVersion(name: string, ask: RunCommand): Promise<string | null> {
  const state = isReal(ask) ? await databaseState() : undefined;
  const known = remembered.get(name);
  if (state !== undefined && known?.state === state) return known.version;
  const version = await askDpkg(name, ask);
  remembered.delete(name);
  if (remembered.size >= mostRemembered) remembered.clear();
  // This is the state before the query, so a change meanwhile invalidates the answer.
  if (state !== undefined) remembered.set(name, { state, version });
  return version;
}

/** Changes with every package; undefined if it can't be read. */
async function databaseState(): Promise<string | undefined> {
  try {
    const found = await Promise.all(database.map((path) => stat(path, { bigint: true })));
    return found.map(({ ino, size, mtimeNs, ctimeNs }) => `${ino}.${size}.${mtimeNs}.${ctimeNs}`).join(' ');
  } catch {
    return undefined;
  }
}

async function askDpkg(name: string, ask: RunCommand): Promise<string | null> {
  const query = ['dpkg-query', '--show', '--showformat', `\${db:Status-Status} \${Version}\\n`, name];
  const result = await ask(query, { timeoutMs: askTimeoutMs, environment });
  if (result.missing) {
    throw new StepError(coded('dpkg-missing', {}));
  }
  const [status, version] = (result.lines.at(-1) ?? '').split(' ');
  return result.code === 0 && status === 'installed' && version !== undefined ? version : null;
}
