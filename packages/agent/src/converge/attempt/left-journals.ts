import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Logger } from '@shoal/common';
import { listIfExists } from '@shoal/common';
import type { HostAccess } from '../context/host-access.js';
import type { ConvergePaths } from '../context/paths.js';
import type { Encryption } from '../model/encryption.js';
import { cleanUpAfter } from './clean-up.js';
import type { AttemptBegin } from './journal.js';
import { confidentialServices, Journal, journalName, partSuffix, rulesOf } from './journal.js';
import { hasEnded } from './new-state.js';

interface Deps {
  readonly host: Pick<HostAccess, 'state' | 'paths'>;
  readonly secrets: Encryption;
  readonly logger: Logger;
}

/** Where an attempt has its journal. An update in place runs beside a change of the same service. */
export function journalDirectory(begin: AttemptBegin, paths: ConvergePaths): string {
  const name = journalName(begin);
  return join(paths.workers, rulesOf(begin).isInPlace ? `${name}.in-place` : name);
}

/** The folders in which revisions may have a journal. Before version 0.5, one that ran alone had `attempt`. */
export async function revisionDirectories({ attempt, workers }: ConvergePaths): Promise<string[]> {
  const parts = (await listIfExists(workers)).filter((name) => name.endsWith(partSuffix));
  return [...parts.map((name) => join(workers, name)), attempt];
}

/** The attempts that an earlier agent has left unfinished: those of workers first, then those of revisions. */
export async function openLeftJournals(deps: Deps): Promise<Journal[]> {
  const { host, logger } = deps;
  const { state, paths } = host;
  const revisions: (Journal | undefined)[] = [];
  for (const directory of await revisionDirectories(paths)) revisions.push(await open(directory, deps));
  const journals: (Journal | undefined)[] = [];
  for (const name of await listIfExists(paths.workers))
    if (!name.endsWith(partSuffix)) journals.push(await openOfWorker(name, deps));
  const left: Journal[] = [];
  for (const journal of [...journals, ...revisions].filter((one) => one !== undefined)) {
    if (hasEnded(journal.begin, state.current)) await cleanUpAfter(journal, logger);
    else left.push(journal);
  }
  return left;
}

function open(directory: string, { host, secrets }: Deps): Promise<Journal | undefined> {
  return Journal.open(directory, ({ manifest }) => ({
    encryption: secrets,
    services: confidentialServices(manifest, host.state.current.services),
  }));
}

/**
 * An update in place, one of version 0.3, or a damaged journal isn't resumed. Its service counts as outdated instead, so
 * all of its steps are applied again.
 */
async function openOfWorker(name: string, deps: Deps): Promise<Journal | undefined> {
  const { state, paths } = deps.host;
  const directory = join(paths.workers, name);
  const journal = await open(directory, deps).catch(() => undefined);
  if (journal?.begin.service === name && state.current.manifest !== null) return journal;
  const service = name.replace(/\.in-place$/, '');
  await state.remember(({ services }) => ({
    services: services.map((one) => (one.name === service ? { ...one, digest: '' } : one)),
  }));
  if (journal) await cleanUpAfter(journal, deps.logger);
  else await rm(directory, { recursive: true, force: true }).catch(() => {});
  return undefined;
}
