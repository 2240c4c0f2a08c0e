import {
  type BlueprintSet,
  blueprintFilesOf,
  createBlueprintSet,
  type LoadedBlueprint,
  listed,
  parseBlueprint,
  problemsError,
  ShoalError,
  type SpecAttachments,
  validateSecretValue,
} from '@shoal/common';
import type { Actor } from '../base/callers/actor.js';
import { type Caller, outsideScope } from '../base/callers/outside-scope.js';
import type { BlueprintLibrary } from '../records/blueprints/blueprint-library.js';
import { randomSecret } from '../records/vault/random-secret.js';
import { listSopsFile, openSopsFile, type SopsEntry } from '../records/vault/sops.js';
import type { Vault } from '../records/vault/vault.js';
import type { Scopes } from './scopes/scopes.js';

/** The entry of a SOPS file that names the callers with a scope who may use the file. */
const allowEntry = 'shoal_allow';

/** What a spec brings along, parsed and decrypted. Contains secrets. */
export interface OpenedAttachments {
  readonly actor: Actor;
  readonly blueprints: readonly LoadedBlueprint[];
  /** By name. `isAllowed`: the actor may use its file. */
  readonly secrets: ReadonlyMap<string, SopsEntry & { readonly isAllowed: boolean }>;
  /** Values by name, of secrets that must not exist yet. */
  readonly newSecrets?: Readonly<Record<string, string>>;
}

interface AttachmentSources {
  readonly vault: Pick<Vault, 'ageKey'>;
  readonly library: Pick<BlueprintLibrary, 'stage'>;
}

/**
 * Undefined: nothing is attached.
 * @throws ShoalError like `BlueprintLibrary.add` and `openSopsFile`
 */
export async function openAttachments(
  { blueprints = [], secretFiles = [], newSecrets = {} }: SpecAttachments,
  actor: Actor,
  { vault, library }: AttachmentSources,
): Promise<OpenedAttachments | undefined> {
  if (blueprints.length + secretFiles.length + Object.keys(newSecrets).length === 0) return undefined;
  const loaded: LoadedBlueprint[] = [];
  for (const { file = 'blueprint', files = {} } of blueprints)
    loaded.push({ ...(await parseBlueprint(blueprintFilesOf(files, file))), directory: '' });
  // Checks the right now, because checking a spec renders its blueprints.
  await library.stage(loaded, actor);
  const secrets = new Map<string, SopsEntry & { isAllowed: boolean }>();
  for (const file of secretFiles) {
    const entries = await openSopsFile(file, await vault.ageKey());
    const allowed = entries.flatMap(({ name, value = '' }) =>
      name === allowEntry ? value.split(/[\s,]+/) : [],
    );
    const isAllowed = actor.scope === undefined || allowed.includes(actor.name);
    for (const entry of entries)
      if (entry.name !== allowEntry) secrets.set(entry.name, { ...entry, isAllowed });
  }
  return { actor, blueprints: loaded, secrets, newSecrets };
}

/**
 * Like `openAttachments`, but it decrypts nothing. Secrets that the cluster has keep their values, and new ones get
 * placeholders.
 */
export async function previewAttachments(
  { blueprints = [], secretFiles = [], newSecrets = {} }: SpecAttachments,
  actor: Actor,
  parts: AttachmentSources & { readonly vault: Pick<Vault, 'names'> },
): Promise<OpenedAttachments | undefined> {
  const attached = await openAttachments({ blueprints, newSecrets }, actor, parts);
  const known = new Set([allowEntry, ...parts.vault.names()]);
  const entries = (await Promise.all(secretFiles.map(listSopsFile))).flat();
  const added = entries
    .filter(({ name }) => !known.has(name))
    .map(
      (entry) => [entry.name, { ...entry, value: entry.value && randomSecret(), isAllowed: true }] as const,
    );
  return added.length === 0 ? attached : { actor, blueprints: [], ...attached, secrets: new Map(added) };
}

/** The cluster's blueprints with the attached ones. A name without a version means the attached one. */
export function withAttached(known: BlueprintSet, attached: OpenedAttachments | undefined): BlueprintSet {
  if (attached === undefined) return known;
  const own = createBlueprintSet(attached.blueprints);
  const all = createBlueprintSet([...known.list(), ...own.list()]);
  return { get: (name) => own.get(name) ?? known.get(name), list: () => all.list() };
}

/**
 * The attached values of the `used` secrets that the actor may set, by name. Others aren't compared with anything,
 * so a file can't be used to guess them.
 *
 * @throws ShoalError `outside-scope`, `secret-file-invalid`, `secret-exists`; like `validateSecretValue`
 */
export async function attachedValues(
  { actor, secrets, newSecrets = {} }: OpenedAttachments,
  used: ReadonlySet<string>,
  scopes: Pick<Scopes, 'settableSecrets'>,
  vault: Pick<Vault, 'newest'>,
): Promise<{ values: Map<string, string>; warnings: string[] }> {
  const names = [...secrets.keys()];
  const settable = new Set(
    await scopes.settableSecrets(
      names.filter((name) => used.has(name)),
      actor,
    ),
  );
  const values = new Map<string, string>();
  for (const [name, entry] of secrets) {
    if (!settable.has(name)) continue;
    if (!entry.isAllowed) throw notAllowed(entry, actor);
    values.set(name, valueIn(entry));
  }
  for (const [name, value] of Object.entries(newSecrets)) {
    if (!used.has(name)) continue;
    if (vault.newest(name) !== undefined)
      throw new ShoalError('secret-exists', `The secret "${name}" exists already, and keeps its value`, {
        hint: 'Choose another name. In the console, go back to the form and review it again.',
      });
    validateSecretValue(name, value);
    values.set(name, value);
  }
  const warning = (text: string, which: readonly string[]): string[] =>
    which.length === 0 ? [] : [`${text}: ${listed(which, 10)}`];
  const foreign = names.filter((name) => used.has(name) && !settable.has(name));
  const unused = names.filter((name) => !used.has(name) && secrets.get(name)?.value !== undefined);
  const unquoted = [...values.keys()].filter((name) => secrets.get(name)?.flaw === 'unquoted');
  return {
    values,
    warnings: [
      ...warning('These secrets keep their values, because they are used outside your scope', foreign),
      ...warning("These encrypted values aren't stored, because the spec doesn't use them", unused),
      ...warning(
        'SOPS may have changed these secrets, as it turns 012345 into 5349. Enter them again in quotes',
        unquoted,
      ),
    ],
  };
}

function valueIn({ name, value, isInList, flaw, position }: SopsEntry): string {
  if (flaw === 'binary') {
    const message = `${name}: expected UTF-8 text, found binary data`;
    throw problemsError([{ message, position }], 'secret-file-invalid', {
      hint: 'Store it as base64 text, without !!binary.',
    });
  }
  if (value === undefined || isInList) {
    const found = isInList ? 'a list' : 'an empty or unencrypted one';
    const message = `${name}: expected an encrypted value, found ${found}`;
    throw problemsError([{ message, position }], 'secret-file-invalid');
  }
  try {
    validateSecretValue(name, value);
    return value;
  } catch (thrown) {
    const { message, hint } = ShoalError.from(thrown);
    throw problemsError([{ message, position }], 'secret-file-invalid', hint === undefined ? {} : { hint });
  }
}

function notAllowed({ name, position }: SopsEntry, caller: Caller): ShoalError {
  const hint = `Anyone could copy that file, so it must name you. Add "${allowEntry}: ${caller.name}" with: sops edit FILE`;
  return outsideScope(caller, `secret ${name} from ${position.file}`, hint);
}
