const mask = '[hidden]';

/** After `?`, `&`, `;` or `#`. Go's JSON escapes `&`, and Java's also `=`. */
const plainName = String.raw`(?:[?&;#]|\\u0026)([\w.%[\]-]{1,80})(?:=|\\u003d)`;
/** It ends where its URL may end in a log line. HAProxy escapes slashes. */
const value = String.raw`((?:\[secret [^\s\]]{1,200}\]|[^\s&#"'<>\\]|\\{1,4}(?:/|u003d))+)`;
const parameter = new RegExp(plainName + value, 'g');
/** In a URL that is itself a value, such as the page to which a login returns. */
const encodedParameter = /%(?:25)?(?:3F|26|23)([\w.-]{1,80})%(?:25)?3D((?:(?!%(?:25)?(?:3F|26)).)+)/gi;

const secretName =
  /token|secret|passw|passphrase|credential|signature|assertion|session|sessid|ticket|verifier|saml|authorization|(?:^|[^a-z])(?:pass|pwd?|pin|t?otp|jwt|auth|sig|sid|hmac)$/i;
/** These also name harmless things, whose values are short: `country_code=DE`. */
const unclearName = /(?:key|code|hash|nonce)$/i;
const shortestCode = 6;
/** No word, date or UUID has so many letters and digits in a row. */
const longRun = /[a-z\d]{20,}/gi;

/**
 * Hides the values of a URL's parameters that may let someone act as another user: those with a name such as `token`,
 * and long random ones. JSON stays valid. Secrets must already be replaced, because the rest of one that contains `&`
 * wouldn't be recognized afterwards.
 */
export function hideUrlTokens(text: string): string {
  return text.includes('=') || text.includes('\\u003d') ? text.replace(parameter, shownParameter) : text;
}

function shownParameter(whole: string, name: string, given: string): string {
  const start = whole.slice(0, -given.length);
  if (/^\[secret [^\]]*\]$/.test(given)) return whole;
  if (isTokenName(name, given)) return start + mask;
  // A value can be a URL with parameters of its own. Its path isn't judged by its look.
  if (/[?;]|%(?:25)?(?:3F|23)/i.test(given)) return start + shownUrl(given);
  return isRandom(given) ? start + mask : whole;
}

function shownUrl(url: string): string {
  const shown = (whole: string, name: string, given: string): string =>
    isTokenName(name, given) || isRandom(given) ? whole.slice(0, -given.length) + mask : whole;
  return url.replace(/[?;]([\w.%[\]-]{1,80})(?:=|\\u003d)([^?;]+)/g, shown).replace(encodedParameter, shown);
}

function isTokenName(name: string, given: string): boolean {
  const bare = name.replace(/(?:\]|%5D)+$/i, '').replace(/%5B/gi, '[');
  return secretName.test(bare) || (given.length >= shortestCode && unclearName.test(bare));
}

function isRandom(given: string): boolean {
  return given.length >= 20 && given.match(longRun)?.some((run) => /\d/.test(run) && /\D/.test(run)) === true;
}
