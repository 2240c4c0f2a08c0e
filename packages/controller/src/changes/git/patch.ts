import { isUtf8 } from 'node:buffer';
import { posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import {
  editYaml,
  type GitPatch,
  includedText,
  isMapping,
  parseSpecAsync,
  plainText,
  type RenderedSpec,
  renderSpecFolder,
  type SpecFiles,
  setInYamlAsync,
  type ValueEdit,
} from '@shoal/common';
import { unifiedDiff } from '../../records/manifests/unified-diff.js';
import type { Folder } from './read-head.js';

/** Each edit parses a file again. */
const mostEdits = 200;

function valueAt(root: unknown, path: ValueEdit['path']): unknown {
  return path.reduce(
    (value: unknown, key) => (isMapping(value) && Object.hasOwn(value, key) ? value[key] : undefined),
    root,
  );
}

/** The edits that turn one spec into another. Lists are replaced as a whole. */
export function editsBetween(before: unknown, after: unknown, path: readonly string[] = []): ValueEdit[] {
  if (isDeepStrictEqual(before, after)) return [];
  if (!isMapping(before) || !isMapping(after))
    return [after === undefined ? { op: 'remove', path } : { op: 'set', path, value: after }];
  return Object.keys({ ...before, ...after }).flatMap((key) =>
    editsBetween(valueAt(before, [key]), valueAt(after, [key]), [...path, key]),
  );
}

/** Those of the edits that a rendered spec lacks. */
export async function lackedEdits(edits: readonly ValueEdit[], rendered: RenderedSpec): Promise<ValueEdit[]> {
  const spec = await parseSpecAsync(rendered.spec, rendered.file);
  return edits.filter(({ path, value }) => !isDeepStrictEqual(valueAt(spec, path), value));
}

/** An edit for people. */
export function editText({ op, path }: ValueEdit): string {
  return `${op} ${plainText(path.join('.'))}`;
}

/**
 * The edits as a patch for the folder's own files, which keeps their comments. With an environment, they go into its
 * overlay, so that other clusters don't change. What the patched folder doesn't render to is `missing`.
 */
export async function patchOf(
  edits: readonly ValueEdit[],
  { files, rendered }: Folder,
  environment: string,
): Promise<Omit<GitPatch, 'commit'>> {
  const render = (from: SpecFiles) => renderSpecFolder(from, environment || undefined);
  const written = await textsOf(files, render);
  const overlay = [...written.keys()].find(
    (path) => path.replace(/\.ya?ml$/, '') === `environments/${environment}`,
  );
  const texts = new Map(written);
  for (const edit of edits.slice(0, mostEdits)) {
    const [file, local]: [string, ValueEdit] =
      overlay === undefined
        ? placeOf(edit, { files, rendered })
        : [overlay, { ...edit, op: 'set', value: edit.value ?? null }];
    // What can't be edited is reported below.
    await editFile(texts, file, local, overlay === undefined).catch(() => undefined);
  }
  const read = async (path: string) =>
    texts.has(path) ? Buffer.from(texts.get(path) ?? '') : files.read(path);
  const lacked = await render({ ...files, read })
    .then((patched) => lackedEdits(edits, patched))
    .catch(() => undefined);
  if (lacked === undefined) return { patch: '', missing: edits.map(editText) };
  const diffs = [...texts].map(([path, text]) => {
    const name = posix.join(files.place, path);
    return unifiedDiff(written.get(path) ?? '', text, `a/${name}`, `b/${name}`);
  });
  return { patch: diffs.join(''), missing: lacked.map(editText) };
}

/** The file in which a value is written, and the edit with its path in that file. */
function placeOf(edit: ValueEdit, { files, rendered }: Folder): [string, ValueEdit] {
  const fileOf = (length: number): string =>
    posix.relative(`/${files.place}`, `/${rendered.positionOf(edit.path.slice(0, length)).file}`);
  const isPart = (file: string): boolean => /^(cluster\.yaml$|services\/)/.test(file);
  const own = fileOf(edit.path.length);
  if (isPart(own)) return [own, edit];
  // It is in an included file, or it is that whole file.
  const file = fileOf(edit.path.length - 1);
  const start = isPart(file) ? 0 : edit.path.findIndex((_, length) => fileOf(length) === file);
  return [file, { ...edit, path: edit.path.slice(start) }];
}

/** `followsFiles`: a text from `!file` is changed in that file, and isn't replaced. */
async function editFile(
  texts: Map<string, string>,
  file: string,
  edit: ValueEdit,
  followsFiles: boolean,
): Promise<void> {
  // The editor knows no tags, so they become part of a plain text for the time.
  const text = texts.get(file)?.replace(/!(file|include) /g, 'SHOAL_TAG_$1 ');
  if (text === undefined) return;
  // JSON is written anew, which would lose its comments. It has some if reading it drops slashes.
  const json = text.trimStart();
  if (includedText(file, json).split('/').length < json.split('/').length) return;
  const root = (await setInYamlAsync(text, []))?.value;
  const [, named = ''] = /^SHOAL_TAG_file +["']?(.+?)["']?$/.exec(String(valueAt(root, edit.path))) ?? [];
  if (followsFiles && typeof edit.value === 'string' && texts.has(posix.normalize(named))) {
    texts.set(posix.normalize(named), edit.value);
    return;
  }
  const nested = edit.path.reduceRight((value: unknown, key) => ({ [key]: value }), edit.value);
  const result = isMapping(root)
    ? await setInYamlAsync(text, [edit])
    : { text: editYaml(text, Object(nested)), value: nested };
  // Other programs may read it too, so JSON must stay JSON.
  const indent = /^[ \t]+/m.exec(text)?.[0] ?? '  ';
  const edited =
    result && (file.endsWith('.json') ? `${JSON.stringify(result.value, null, indent)}\n` : result.text);
  if (edited !== undefined) texts.set(file, edited.replace(/SHOAL_TAG_(file|include) /g, '!$1 '));
}

/** The files that the spec is made of, except links and those that a patch as text would damage. */
async function textsOf(
  files: SpecFiles,
  render: (from: SpecFiles) => Promise<unknown>,
): Promise<Map<string, string>> {
  const texts = new Map<string, string>();
  const read = async (path: string): Promise<Uint8Array> => {
    const bytes = await files.read(path);
    const { dir, base } = posix.parse(path);
    const isFile = (await files.list(dir)).some(({ name, kind }) => name === base && kind === 'file');
    if (isFile && isUtf8(bytes) && !bytes.includes(0)) texts.set(path, Buffer.from(bytes).toString());
    return bytes;
  };
  await render({ ...files, read });
  return texts;
}
