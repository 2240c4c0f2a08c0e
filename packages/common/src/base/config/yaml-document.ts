import type { LineCounter, ScalarTag } from 'yaml';
import { problemsError } from '../errors/problems.js';
import { type Problem, ShoalError, type SourcePosition } from '../errors/shoal-error.js';
import { loadYaml } from '../lazy.js';
import { withPlainLineEnds } from '../text/decode-text.js';
import { type Coroutine, runBlocking, runYielding } from '../time/coroutine.js';
import { composeYaml, maxYamlDepth } from './compose-yaml.js';
import { misreadJson } from './misread-json.js';
import { badReference, type Diagnostic, oddTexts, offsetOf } from './yaml-places.js';
import { syntaxDiagnostics } from './yaml-syntax.js';

/** Keys and indexes from the root of a document to a value. */
export type DocumentPath = readonly (string | number)[];

/** A parsed YAML text with the positions of its values. */
export interface YamlDocument {
  readonly file: string;
  readonly text: string;
  /** The document as JavaScript values; null for an empty text. */
  readonly value: unknown;
  /**
   * The position of a value, or of its nearest ancestor in the text. `'key'`: the position of its key in a
   * mapping. Never fails; the last resort is the start of the text.
   */
  positionOf(path: DocumentPath, part?: 'key' | 'value'): SourcePosition;
  /**
   * Warnings about text that is valid but probably a mistake, such as typographic quotes or a no-break space
   * at the end.
   */
  oddTexts(): readonly Problem[];
  /** Mistakes in JSON that YAML reads as the text `found`, such as comments. See `checkJson`. */
  misreadJson(): readonly { readonly problem: Problem; readonly found: string }[];
}

/** Size limit of a YAML text, in bytes. */
export const maxYamlBytes: number = 4 * 1024 * 1024;
/** Limit for expanding aliases in a document, against alias bombs. */
const maxAliasCount = 100;

/**
 * Parses one YAML 1.2 document, with merge keys (`<<: *name`) as in YAML 1.1. Throws `invalid_input` with
 * every problem and its position: syntax errors, duplicate keys, unknown tags, several documents, more than 4
 * MiB, or too many aliases.
 */
export function parseYaml(text: string, file: string): YamlDocument {
  return runBlocking(parseSteps(text, file));
}

/** `parseYaml`, but other work runs between the parts of a long text. `tags`: further tags to accept. */
export function parseYamlAsync(
  text: string,
  file: string,
  tags?: readonly ScalarTag[],
): Promise<YamlDocument> {
  return runYielding(parseSteps(text, file, tags));
}

/** `parseYaml` as a part of longer work. */
export function* parseSteps(
  given: string,
  file: string,
  tags?: readonly ScalarTag[],
): Coroutine<YamlDocument> {
  const bytes = Buffer.byteLength(given);
  if (bytes > maxYamlBytes) {
    throw new ShoalError(
      'file-too-large',
      `${file} is too large: ${bytes} bytes, expected at most ${maxYamlBytes}`,
    );
  }
  const text = withPlainLineEnds(given.replace(/^\uFEFF/, ''));
  const lines = new (loadYaml().LineCounter)();
  const problemOf = ({ message, offset }: Diagnostic) => ({ message, position: at(file, lines, offset) });
  try {
    const document = yield* composeYaml(text, lines, tags);
    const found = [...document.errors, ...document.warnings];
    if (found.length > 0)
      throw problemsError(
        syntaxDiagnostics(found, text, misreadJson(document, text)).map(problemOf),
        'yaml-invalid',
      );
    const reference = badReference(document);
    if (reference !== undefined) throw problemsError([problemOf(reference)], 'yaml-invalid');
    const value: unknown = document.toJS({ maxAliasCount });
    return {
      file,
      text,
      value,
      positionOf: (path, part = 'value') => at(file, lines, offsetOf(document, path, part)),
      oddTexts: () => oddTexts(document).map(problemOf),
      misreadJson: () =>
        misreadJson(document, text).map((one) => ({ problem: problemOf(one), found: one.found })),
    };
  } catch (thrown) {
    if (ShoalError.is(thrown)) throw thrown;
    const offset = thrown instanceof RangeError && typeof thrown.cause === 'number' ? thrown.cause : 0;
    const problem = problemOf({ message: describeFailure(thrown), offset });
    throw problemsError([problem], 'yaml-invalid', { cause: thrown });
  }
}

/**
 * Returns a document that a user has just given. Parsing can't check this, because stored texts must still open.
 * @throws ShoalError `yaml-invalid` for the first misread JSON that `matters`
 */
export function checkJson(
  document: YamlDocument,
  matters: (found: string) => boolean = () => true,
): YamlDocument {
  const first = document.misreadJson().find(({ found }) => matters(found));
  if (first !== undefined) throw problemsError([first.problem], 'yaml-invalid');
  return document;
}

/** Wraps a value that has no text. All positions are the start of the file. */
export function documentOfValue(value: unknown, file: string): YamlDocument {
  return {
    file,
    text: '',
    value,
    positionOf: () => ({ file, line: 1, column: 1 }),
    oddTexts: () => [],
    misreadJson: () => [],
  };
}

function describeFailure(thrown: unknown): string {
  if (thrown instanceof RangeError) return `nested too deeply: at most ${maxYamlDepth} levels`;
  const reason = thrown instanceof Error ? thrown.message : String(thrown);
  if (reason.includes('Excessive alias')) return `too many aliases: at most ${maxAliasCount} are resolved`;
  return `YAML syntax: ${reason}`;
}

function at(file: string, lines: LineCounter, offset: number): SourcePosition {
  const { line, col } = lines.linePos(offset);
  return { file, line: Math.max(1, line), column: Math.max(1, col) };
}
