import { isDeepStrictEqual } from 'node:util';
import { ShoalError } from '../errors/shoal-error.js';
import { loadYaml } from '../lazy.js';
import { type Coroutine, runBlocking, runYielding } from '../time/coroutine.js';
import { composeYaml } from './compose-yaml.js';
import { type ValueEdit, withEdits } from './value-edits.js';
import { parseSteps } from './yaml-document.js';
import { YamlSplices } from './yaml-splices.js';

/** A YAML text, and the value that it stands for. */
export interface EditedYaml {
  readonly text: string;
  readonly value: unknown;
}

/**
 * Edits a valid YAML mapping. Unlike `editYaml`, it rewrites only the values that differ, also within a mapping or
 * a list that is set as a whole. Undefined if anchors or merge keys would make other values change too.
 *
 * @throws ShoalError like `withEdits`
 */
export function setInYaml(text: string, edits: readonly ValueEdit[]): EditedYaml | undefined {
  return runBlocking(setSteps(text, edits));
}

/** `setInYaml`, but other work runs between the parts of a long text. */
export function setInYamlAsync(text: string, edits: readonly ValueEdit[]): Promise<EditedYaml | undefined> {
  return runYielding(setSteps(text, edits));
}

function* setSteps(given: string, edits: readonly ValueEdit[]): Coroutine<EditedYaml | undefined> {
  const mark = given.startsWith('\uFEFF') ? '\uFEFF' : '';
  const source = given.slice(mark.length).replace(/\r(?!\n)/g, '\n');
  const document = yield* composeYaml(source, new (loadYaml().LineCounter)());
  const before: unknown = document.toJS({ maxAliasCount: -1 });
  const value = withEdits(before, edits);
  if (isDeepStrictEqual(before, value)) return { text: given, value };
  // A new block of text would swallow an indented comment below it. Values on one line never do.
  for (const isInline of [false, true]) {
    const splices = new YamlSplices(source, isInline);
    if (!splices.patch(document.contents, before, value)) return undefined;
    const text = mark + splices.result();
    if (yield* standsFor(text, value)) return { text, value };
  }
  return undefined;
}

function* standsFor(text: string, value: unknown): Coroutine<boolean> {
  try {
    return isDeepStrictEqual((yield* parseSteps(text, 'the edited text')).value, value);
  } catch (thrown) {
    if (ShoalError.from(thrown).reason === 'yaml-invalid') return false;
    throw thrown;
  }
}
