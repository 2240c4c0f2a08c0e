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

/**
 * Installed version of a package, or of what provides a virtual one; null if not installed. dpkg is only asked if its
 * database has changed.
 */
export async function installedVersion(name: string, ask: RunCommand): Promise<string | null> {
  const state = isReal(ask) ? await databaseState() : undefined;
  const known = remembered.get(name);
  if (state !== undefined && known?.state === state) return known.version;
  const version = (await askDpkg(name, ask)) ?? (await providedVersion(name, ask));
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

/** A name that a real package has too doesn't count: its provider may be another program. */
async function providedVersion(name: string, ask: RunCommand): Promise<string | null> {
  let version: string | null = null;
  const onLine = (line: string) => {
    const [status, own = null, ...provided] = line.split(/[ ,]+/);
    if (status === 'installed' && provided.includes(name)) version = own;
  };
  const query = ['dpkg-query', '--show', '--showformat', `\${db:Status-Status} \${Version} \${Provides}\\n`];
  await ask(query, { timeoutMs: askTimeoutMs, environment, onLine });
  if (version === null) return null;
  const { lines } = await ask(['apt-cache', 'policy', name], { timeoutMs: askTimeoutMs, environment });
  return lines.some((line) => /Candidate: \w/.test(line)) ? null : version;
}
