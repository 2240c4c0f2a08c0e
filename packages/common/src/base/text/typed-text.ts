const invisible = /[\u00ad\u200b\u200e\u200f\u202a-\u202e\u2060\u2066-\u2069\ufeff]/g;

/** Between other letters than ASCII, joiners are part of the spelling, as in Persian or in emoji. */
const strayJoiner = /(?<!\P{ASCII})[\u200c\u200d]|[\u200c\u200d](?!\P{ASCII})/gu;

/**
 * Removes what pasting adds to a text: spaces around it, and invisible characters. Unusual spaces become ordinary
 * ones. Not for passwords, or for the contents of files and responses.
 */
export function cleanText(text: string): string {
  return text
    .replace(invisible, '')
    .replace(/\p{Zs}/gu, ' ')
    .replace(strayJoiner, '')
    .trim();
}

/** The scheme and the user, then the host. */
const hostPart = /^((?:[a-z][a-z0-9+.-]*:\/\/)?(?:[^/?#]*@)?(?:\*\.)?)([^/?#:\\]*)/i;

/**
 * Like `cleanText`, and writes international host names in Punycode. It takes a name, a wildcard, `host:port`,
 * `user@host` or a URL, or several with spaces, commas or lines between them. An invalid name stays as it is.
 */
export function cleanHost(text: string): string {
  return cleanText(text).replace(/(?:[^\s,/]|\/\S*)+/g, (address) =>
    address.replace(hostPart, (_, start: string, host: string) => start + toAscii(host)),
  );
}

/** One host name in lower-case ASCII, also if it was copied from a browser's address bar. */
export function bareHost(text: string): string {
  return cleanHost(text)
    .toLowerCase()
    .replace(/^https?:\/\/|\.?\/?$/g, '');
}

function toAscii(host: string): string {
  if (!/\P{ASCII}/u.test(host)) return host;
  try {
    return new URL(`http://${host}`).hostname;
  } catch {
    return host;
  }
}
