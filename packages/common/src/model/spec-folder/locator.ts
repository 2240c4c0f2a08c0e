import { pointer } from '../../base/config/validate.js';
import type { DocumentPath } from '../../base/config/yaml-document.js';
import { formatProblem } from '../../base/errors/problems.js';
import { type Problem, ShoalError, type SourcePosition } from '../../base/errors/shoal-error.js';
import { escapeText } from '../../base/text/escape-text.js';
import { placesIn } from './rendered-text.js';
import { type SourcedValue, sourceOf } from './sourced-value.js';

/** Leads from a rendered spec back to the files that people wrote. */
export interface Locator {
  /** Replaces positions in a text, such as a warning: `rendered.yaml:12:7` becomes `services/web.yaml:4:7`. */
  locate(text: string): string;
  /** The same for a ShoalError and its problems. Other errors are returned unchanged. */
  locateError(thrown: unknown): unknown;
  /** Where a value of the spec is written. */
  positionOf(path: DocumentPath): SourcePosition;
}

/** The locator for `text`, which was rendered from `root` and is sent under the name `file`. */
export function locatorOf(root: SourcedValue, text: string, file: string): Locator {
  let places: ReturnType<typeof placesIn> | undefined;
  const source = (lineAndColumn: string, wanted?: string): SourcePosition | undefined => {
    places ??= placesIn(text);
    const here = places.get(lineAndColumn) ?? [];
    const place = here.find(({ path }) => pointer(path) === wanted) ?? here.at(-1);
    return place && sourceOf(root, place.path, place.part);
  };
  const locate = (message: string): string =>
    message.replace(
      new RegExp(`(?<![\\w/.-])${escapeText(file)}:(\\d+:\\d+)`, 'g'),
      (written, at: string) => {
        const found = source(at);
        return found === undefined ? written : `${found.file}:${found.line}:${found.column}`;
      },
    );
  const located = (problem: Problem): Problem => {
    const { position: at, path, message } = problem;
    const position = at?.file === file ? source(`${at.line}:${at.column}`, path) : undefined;
    return { ...problem, message: locate(message), ...(position && { position }) };
  };
  return {
    locate,
    locateError(thrown) {
      if (!ShoalError.is(thrown)) return thrown;
      const [first] = thrown.problems;
      const message = first
        ? thrown.message.replace(formatProblem(first), () => formatProblem(located(first)))
        : thrown.message;
      return ShoalError.fromJson({
        ...thrown.toJSON(),
        message: locate(message),
        ...(thrown.hint && { hint: locate(thrown.hint) }),
        problems: thrown.problems.map(located),
      });
    },
    positionOf: (path) => sourceOf(root, path),
  };
}
