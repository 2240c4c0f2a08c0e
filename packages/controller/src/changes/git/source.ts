import { openText, type ProgramRights, ShoalError, sealText } from '@shoal/common';
import { getJson, putJson, type Stored } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store, Write } from '../../base/store/store.js';
import type { Progress } from './progress.js';
import { serverOf } from './remote.js';
import type { Signers } from './signers.js';

export const gitSourceKey = 'cluster/git-source';

/** What an administrator has chosen. Texts that don't apply are empty. */
export interface Settings {
  readonly url: string;
  readonly branch: string;
  readonly folder: string;
  readonly environment: string;
  readonly intervalMs: number;
  readonly rights: ProgramRights;
  /** A line of `known_hosts`. */
  readonly hostKey: string;
  /** The public half. */
  readonly deployKey: string;
  readonly user: string;
  readonly ca: string;
  readonly signers: Signers | null;
  readonly hasToken: boolean;
  readonly hasWebhook: boolean;
}

/** Key `cluster/git-source`. One record, so that a commit is never applied under settings that were replaced. */
export interface Source {
  readonly settings: Settings;
  readonly progress: Progress;
}

/** Sealed in `setting-secrets/git`. Not among the cluster's secrets, which a spec can read. Empty: none. */
export interface Credentials {
  readonly privateKey: string;
  readonly token: string;
  readonly webhook: string;
}

/** Where the source is kept. */
export interface SourceStore {
  readonly store: Store;
  readonly sealingKey: Buffer | ShoalError;
}

/** The key of the sealed `Credentials`. */
export const credentialsKey: string = keys.settingSecret('git');

/** Undefined: the cluster follows no branch. */
export function readSource(store: Store): Promise<Stored<Source> | undefined> {
  return getJson<Source>(store, gitSourceKey);
}

/** @throws ShoalError `git-source-none` */
export function required<T>(source: T | undefined): T {
  if (source !== undefined) return source;
  throw new ShoalError('git-source-none', "The cluster doesn't follow a Git branch", {
    hint: 'Choose one: shoal git follow URL',
  });
}

/** They only open for the server that they were sealed for. @throws ShoalError if the sealing key is missing */
export async function readCredentials({ store, sealingKey }: SourceStore, url: string): Promise<Credentials> {
  if (ShoalError.is(sealingKey)) throw sealingKey;
  const sealed = Buffer.from(required(await getJson<string>(store, credentialsKey)).value, 'base64');
  return JSON.parse(openText(sealed, sealingKey, ['git', serverOf(url)], "The Git source's credentials"));
}

/** @throws ShoalError if the sealing key is missing */
export function credentialsWrite({ sealingKey }: SourceStore, url: string, credentials: Credentials): Write {
  if (ShoalError.is(sealingKey)) throw sealingKey;
  const sealed = sealText(JSON.stringify(credentials), sealingKey, ['git', serverOf(url)]);
  return putJson(credentialsKey, sealed.toString('base64'));
}
