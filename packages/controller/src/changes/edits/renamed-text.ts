import {
  loadYaml,
  parseSpecYaml,
  type Renames,
  renameEdits,
  type Spec,
  type SpecContent,
  setInSpecYaml,
  withEdits,
  withPlainLineEnds,
  withRenamedKeys,
} from '@shoal/common';

/**
 * The text of a spec with other names for services, also in all references to them. `content`: as it was written.
 * `isRewritten`: anchors were in the way, so comments and layout are lost.
 */
export async function renamedText(
  { spec: text, file }: { readonly spec: string; readonly file: string },
  content: SpecContent,
  renames: Renames,
): Promise<{ text: string; isRewritten: boolean }> {
  const written = (await parseSpecYaml(text, file)).value as Spec;
  const edits = renameEdits(content, written, renames);
  const edited = await setInSpecYaml(text, edits);
  const kept = edited && withKeys(withPlainLineEnds(edited.text), renames);
  if (kept !== undefined) return { text: kept, isRewritten: false };
  const value = withEdits(written, edits) as Spec;
  const renamed = { ...value, services: withRenamedKeys(value.services, renames) };
  return { text: loadYaml().stringify(renamed), isRewritten: true };
}

/** Replaces the keys of services where they stand. Undefined if one comes from an alias or a merge key. */
function withKeys(text: string, renames: Renames): string | undefined {
  const { parseDocument, isMap, isScalar, parse } = loadYaml();
  const services = parseDocument(text).get('services', true);
  const keys = (isMap(services) ? services.items : []).flatMap(({ key }) => {
    const name = isScalar(key) && renames.get(String(key.value));
    return name && key.range ? { name, range: key.range } : [];
  });
  if (keys.length < renames.size) return undefined;
  return keys.reduceRight((result, { name, range: [start, end] }) => {
    const quote = /['"]/.exec(result.charAt(start))?.[0] ?? (parse(name) === name ? '' : '"');
    return result.slice(0, start) + quote + name + quote + result.slice(end);
  }, text);
}
