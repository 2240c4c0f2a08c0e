import { problemsError } from '../errors/problems.js';
import type { SourcePosition } from '../errors/shoal-error.js';
import { loadYaml } from '../lazy.js';
import { withPlainLineEnds } from '../text/decode-text.js';
import { runYielding } from '../time/coroutine.js';
import { composeYaml } from './compose-yaml.js';
import type { DocumentPath } from './yaml-document.js';

/** A single value in a YAML text. */
export interface YamlLeaf {
  readonly path: DocumentPath;
  readonly value: unknown;
  /** The value as it is written, without quotes. */
  readonly source: string;
  readonly position: SourcePosition;
}

/**
 * The single values of one YAML or JSON document, in the order of its text. Errors never quote the text.
 * @throws ShoalError `yaml-invalid`, also for an alias
 */
export async function yamlLeaves(text: string, file: string): Promise<YamlLeaf[]> {
  const { LineCounter, isAlias, isMap, isScalar, isSeq } = loadYaml();
  const lines = new LineCounter();
  const at = (offset = 0): SourcePosition => {
    const { line, col } = lines.linePos(offset);
    return { file, line, column: col };
  };
  const invalid = (message: string, offset?: number) =>
    problemsError([{ message, position: at(offset) }], 'yaml-invalid');
  const document = await runYielding(
    composeYaml(withPlainLineEnds(text.replace(/^\uFEFF/, '')), lines),
  ).catch(() => {
    throw invalid('nested too deeply');
  });
  // Go writes merge keys with a tag. They are ordinary keys here.
  const error = document.errors.find(({ code }) => code !== 'NON_STRING_KEY');
  if (error !== undefined) {
    const kind = error.code.toLowerCase().replaceAll('_', ' ');
    throw invalid(`expected one YAML or JSON document (${kind})`, error.pos[0]);
  }
  const leaves: YamlLeaf[] = [];
  const walk = (node: unknown, path: DocumentPath): void => {
    if (isAlias(node)) throw invalid('expected a value, found an alias', node.range?.[0]);
    if (isScalar(node))
      leaves.push({ path, value: node.value, source: node.source ?? '', position: at(node.range?.[0]) });
    if (isSeq(node)) for (const [index, item] of node.items.entries()) walk(item, [...path, index]);
    if (isMap(node))
      for (const { key, value } of node.items)
        walk(value, [...path, isScalar(key) ? (key.source ?? '') : '']);
  };
  walk(document.contents, []);
  return leaves;
}
