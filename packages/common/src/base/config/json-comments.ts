/* A string or a comment without its end matches too, so that no text is searched twice. */
const string = /"[^"\\\n]*(?:\\.[^"\\\n]*)*"?/.source;
const stringOrComment = new RegExp(String.raw`${string}|//[^\r\n]*|/\*[^]*?(?:\*/|$)`, 'g');
const stringOrLastComma = new RegExp(String.raw`${string}|,(?=\s*[\]}])`, 'g');

const blank = (found: string): string => (found.startsWith('"') ? found : found.replace(/[^\r\n]/g, ' '));

/**
 * JSON with spaces in place of its comments and trailing commas, so that all positions stay. Any other text is returned
 * as it is: in YAML, `//` and `/*` can be part of a value without quotes.
 */
export function withoutJsonComments(text: string): string {
  try {
    const json = text.replace(stringOrComment, blank).replace(stringOrLastComma, blank);
    return json === text || typeof JSON.parse(json) === 'object' ? json : text;
  } catch {
    return text;
  }
}
