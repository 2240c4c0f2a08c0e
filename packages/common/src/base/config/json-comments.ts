import stripJsonComments from 'strip-json-comments';

/**
 * JSON with spaces in place of its comments and trailing commas, so that all positions stay. Any other text is returned
 * as it is: in YAML, `//` and `/*` can be part of a value without quotes.
 */
export function withoutJsonComments(text: string): string {
  try {
    const json = stripJsonComments(text, { trailingCommas: true });
    return json === text || typeof JSON.parse(json) === 'object' ? json : text;
  } catch {
    return text;
  }
}
