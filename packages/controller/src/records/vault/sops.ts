import { isUtf8 } from 'node:buffer';
import { createDecipheriv, createHash } from 'node:crypto';
import {
  type ErrorReason,
  problemsError,
  type SecretFile,
  type ShoalError,
  type SourcePosition,
  type YamlLeaf,
  yamlLeaves,
} from '@shoal/common';
import type { AgeKey } from './age-key.js';

const limits = { bytes: 1024 * 1024, values: 2000, nameLength: 1000 };
const encrypted =
  /^ENC\[AES256_GCM,data:([^,]+),iv:([^,]+),tag:([^,]+),type:(str|int|float|bool|bytes|time|comment)\]$/;

/** A value in a SOPS file. */
export interface SopsEntry {
  /** Its keys, joined with dots. The items of a list share its name. */
  readonly name: string;
  readonly isInList: boolean;
  /** Undefined: it isn't encrypted. SOPS doesn't protect the keys of such values, so they can't be trusted. */
  readonly value: string | undefined;
  /** `binary`: it isn't UTF-8. `unquoted`: SOPS took it for a number, date or boolean, and kept only its meaning. */
  readonly flaw?: 'binary' | 'unquoted' | undefined;
  readonly position: SourcePosition;
}

/**
 * The names in a SOPS file, which aren't encrypted. Nothing is decrypted or verified: `value` is the encrypted text.
 * @throws ShoalError `secret-file-invalid`, `yaml-invalid`
 */
export async function listSopsFile(file: SecretFile): Promise<SopsEntry[]> {
  return (await readLeaves(file)).content
    .filter(({ source }) => !source.endsWith(',type:comment]'))
    .map((leaf) => ({ ...entryOf(leaf), value: leaf.source.startsWith('ENC[') ? leaf.source : undefined }));
}

async function readLeaves({ file = 'secrets.sops.yaml', text = '' }: SecretFile): Promise<{
  readonly content: readonly YamlLeaf[];
  readonly metadata: Metadata;
  readonly start: SourcePosition;
}> {
  const start = { file, line: 1, column: 1 };
  const { bytes, values, nameLength } = limits;
  const tooLarge = `a file of secrets can have at most ${bytes} bytes and ${values} values, with names of ${nameLength} characters`;
  if (Buffer.byteLength(text) > bytes) throw refusal('secret-file-invalid', start, tooLarge);
  const leaves = await yamlLeaves(text, file);
  const content = leaves.filter(({ path, value }) => path[0] !== 'sops' && value !== null);
  if (
    content.length > values ||
    leaves.length > 2 * values ||
    leaves.some(({ path }) => path.join().length > nameLength)
  )
    throw refusal('secret-file-invalid', start, tooLarge);
  const metadata = new Map(
    leaves
      .filter(({ path, value }) => path[0] === 'sops' && value)
      .map(({ path, source }) => [path.slice(1).join('.'), source]),
  );
  return { content, metadata, start };
}

/** For SOPS, a colon in a key is the same as nesting. */
function entryOf({ path, position }: YamlLeaf): Omit<SopsEntry, 'value'> {
  const keys = path.filter((part) => typeof part === 'string');
  return { name: keys.join('.').replaceAll(':', '.'), isInList: keys.length < path.length, position };
}

/**
 * Decrypts a YAML or JSON file from SOPS, and verifies it. Errors contain no values.
 * @throws ShoalError `secret-file-invalid`, `secret-file-foreign`, `secret-file-altered`, `yaml-invalid`
 */
export async function openSopsFile(file: SecretFile, ageKey: AgeKey): Promise<SopsEntry[]> {
  const { content, metadata, start } = await readLeaves(file);
  const key = await dataKeyOf(metadata, ageKey, start);
  const isMacPartial = metadata.has('mac_only_encrypted');
  const mac = createHash('sha512');
  if (isMacPartial) mac.update(createHash('sha256').update('sops').digest());
  const entries = content.flatMap((leaf): SopsEntry[] => {
    const { path, source, position } = leaf;
    const keys = path.filter((part) => typeof part === 'string');
    const entry = entryOf(leaf);
    if (!source.startsWith('ENC[')) {
      if (source !== '' && !mayBePlain(keys, metadata)) throw altered(position, "this value isn't encrypted");
      if (!isMacPartial) mac.update(plainText(leaf));
      return [{ ...entry, value: undefined }];
    }
    const opened = decrypt(source, key, `${keys.join(':')}:`);
    if (opened === undefined) throw altered(position, 'this value or its key was changed');
    if (opened.type === 'comment') return [];
    mac.update(opened.bytes);
    const value = opened.bytes.toString();
    const isBoolean = opened.type === 'bool' && /^(True|False)$/.test(value);
    return [{ ...entry, value: isBoolean ? value.toLowerCase() : value, flaw: flawOf(opened) }];
  });
  const expected = decrypt(metadata.get('mac') ?? '', key, metadata.get('lastmodified') ?? '');
  if (expected?.bytes.toString() === mac.digest('hex').toUpperCase()) return entries;
  throw altered(start, "its MAC doesn't match; entries were added, removed, changed or reordered");
}

function flawOf({ bytes, type }: { bytes: Buffer; type: string }): SopsEntry['flaw'] {
  if (!isUtf8(bytes)) return 'binary';
  return type === 'str' || type === 'bytes' ? undefined : 'unquoted';
}

/** The values below the key `sops` that are set, by their paths with dots. */
type Metadata = ReadonlyMap<string, string>;

async function dataKeyOf(metadata: Metadata, ageKey: AgeKey, start: SourcePosition): Promise<Uint8Array> {
  const { recipient } = ageKey;
  if (metadata.size === 0) {
    const hint = `Encrypt it: sops encrypt --age ${recipient} --in-place FILE. If it was committed like this, change its secrets.`;
    throw refusal(
      'secret-file-invalid',
      start,
      'expected YAML or JSON that SOPS has encrypted, but the key "sops" is missing',
      hint,
    );
  }
  const hint = `List ${recipient} in .sops.yaml, in a single key group. Then run: sops updatekeys FILE`;
  if ([...metadata.keys()].some((path) => path.startsWith('key_groups.1.')))
    throw refusal(
      'secret-file-foreign',
      start,
      'the file needs keys from several key groups, but the cluster has one key',
      hint,
    );
  const [path] =
    [...metadata].find(([path, value]) => path.endsWith('.recipient') && value === recipient) ?? [];
  if (path === undefined)
    throw refusal('secret-file-foreign', start, "the file isn't encrypted for this cluster", hint);
  return ageKey.decrypt(metadata.get(path.replace(/recipient$/, 'enc')) ?? '').catch(() => {
    throw altered(start, "its key for this cluster can't be decrypted");
  });
}

/** Undefined if the text, or the place that `context` names, isn't what was encrypted. */
function decrypt(
  text: string,
  key: Uint8Array,
  context: string,
): { bytes: Buffer; type: string } | undefined {
  const [, data = '', iv = '', tag = '', type = ''] = encrypted.exec(text) ?? [];
  try {
    const cipher = createDecipheriv('aes-256-gcm', key, Buffer.from(iv, 'base64'), { authTagLength: 16 });
    cipher.setAAD(Buffer.from(context)).setAuthTag(Buffer.from(tag, 'base64'));
    return { bytes: Buffer.concat([cipher.update(data, 'base64'), cipher.final()]), type };
  } catch {
    return undefined;
  }
}

/** Patterns such as `encrypted_regex` aren't evaluated: they could take forever, and plain values are never used. */
function mayBePlain(keys: readonly string[], metadata: Metadata): boolean {
  const has = (suffix: string): boolean => keys.some((key) => key.endsWith(suffix));
  const encryptedSuffix = metadata.get('encrypted_suffix');
  if (encryptedSuffix !== undefined) return !has(encryptedSuffix);
  const rules = [
    'encrypted_regex',
    'unencrypted_regex',
    'encrypted_comment_regex',
    'unencrypted_comment_regex',
  ];
  return (
    rules.some((rule) => metadata.has(rule)) || has(metadata.get('unencrypted_suffix') ?? '_unencrypted')
  );
}

/** A plain value as SOPS adds it to the MAC. */
function plainText({ value, source }: YamlLeaf): string {
  if (typeof value === 'boolean') return value ? 'True' : 'False';
  if (typeof value !== 'number' || /^-?\d+$/.test(source)) return source;
  return value.toLocaleString('en-US', { useGrouping: false, maximumSignificantDigits: 21 });
}

function altered(position: SourcePosition, what: string): ShoalError {
  const hint = 'Restore the file from Git. Change it only with: sops edit FILE';
  return refusal('secret-file-altered', position, `the file was altered after SOPS wrote it: ${what}`, hint);
}

function refusal(reason: ErrorReason, position: SourcePosition, message: string, hint?: string): ShoalError {
  return problemsError([{ message, position }], reason, hint === undefined ? {} : { hint });
}
