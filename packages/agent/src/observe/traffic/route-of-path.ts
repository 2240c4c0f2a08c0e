import { memoizeLast } from '@shoal/common';

/** Longer paths are cut first, so that they don't take longer. */
const longestPath = 500;

/** A segment with so many digits is an ID. */
const manyDigits = 5;
const [percent, dot, slash, zero, atSign, versionLetter] = [0x25, 0x2e, 0x2f, 0x30, 0x40, 0x76];

/** Files that pages load. */
const pageFile =
  /\.(?:avif|css|eot|gif|ico|jpe?g|js|map|mjs|mp3|mp4|otf|png|svg|ttf|wasm|webm|webp|woff2?)$/i;

/**
 * The route of a path: without its query, with `{id}` instead of IDs, and `{file}` instead of the styles,
 * scripts, images and fonts of a folder. Undefined if there is no path.
 */
export const routeOfPath: (path: string) => string | undefined = memoizeLast((path: string) => {
  // Most paths consist of words.
  const words = /^\/[a-z/_-]{0,200}(?=[?#;]|$)/i.exec(path)?.[0];
  if (words !== undefined) return words;
  const end = path.search(/[?#;]/);
  const plain = withoutHost(path.slice(0, Math.min(end < 0 ? path.length : end, longestPath)));
  if (plain === '' || plain === '-') return undefined;
  const isFile = pageFile.test(plain);
  const folder = isFile ? plain.slice(0, plain.lastIndexOf('/') + 1) : plain;
  const route = withoutIds(folder);
  return isFile ? `${route}{file}` : route;
});

/** One pass, which decides most segments by their number of digits. */
function withoutIds(path: string): string {
  let route = '';
  let copiedTo = 0;
  for (let start = 0, end = 0; start < path.length; start = end + 1) {
    let digits = 0;
    let hasMarks = false;
    for (end = start; end < path.length; end += 1) {
      const code = path.charCodeAt(end);
      if (code === slash) break;
      if (code >= zero && code <= zero + 9) digits += 1;
      else if (code === dot || code === percent || code === atSign) hasMarks = true;
    }
    const isNumber = digits === end - start;
    if (!hasMarks && (digits === 0 || (end - start < manyDigits && path.charCodeAt(start) === versionLetter)))
      continue;
    const isClearlyId = isNumber || (digits >= manyDigits && !hasMarks);
    route += path.slice(copiedTo, start) + (isClearlyId ? '{id}' : segmentName(path.slice(start, end)));
    copiedTo = end;
  }
  return route + path.slice(copiedTo);
}

/** Requests to a proxy contain the whole URL. */
function withoutHost(path: string): string {
  return path.startsWith('/') ? path : path.replace(/^[a-z][a-z0-9+.-]*:\/\/[^/]*/i, '');
}

function segmentName(segment: string): string {
  if (segment.includes('@', 1)) return '{id}';
  if (!/\d/.test(segment)) return segment;
  const extension = /(?<=.)\.[a-z]{1,5}$/i.exec(segment)?.[0] ?? '';
  return isId(segment.slice(0, segment.length - extension.length)) ? `{id}${extension}` : segment;
}

/**
 * Whether a part of a path is a number, date, UUID, hash or random text, and not words or a version (`v2`,
 * `1.0`). Long random text nearly always contains a digit.
 */
function isId(segment: string): boolean {
  const text = segment.replace(/%[0-9a-f]{2}/gi, '');
  const digits = text.replace(/\D/g, '').length;
  if (digits === 0) return false;
  if (!/[a-z]/i.test(text)) return digits > 3 || !text.includes('.');
  if (digits >= manyDigits || /^[0-9a-f]{8,}$/i.test(text)) return true;
  return text.length >= 16 && changes(text) >= text.length / 4;
}

/** How often digits and letters, or small letters and capitals, follow each other. */
function changes(text: string): number {
  return text.match(/\d(?=[a-z])|[a-z](?=\d)|[a-z](?=[A-Z])|\d(?=[A-Z])|[A-Z](?=\d)/g)?.length ?? 0;
}
