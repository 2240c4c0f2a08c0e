/**
 * What `{{ digest }}` renders to at first. A text can't contain its own digest, so the digest is made with
 * this placeholder.
 */
export const digestPlaceholder: string = 'shoal-digest-of-this-file';

const shownCharacters = 16;

/** Returns the digest of a text in hex. */
export type DigestOf = (text: string) => string;

/**
 * Replaces the placeholder with the first 16 characters of the text's digest. `digestOf` uses a key if the
 * text may contain secrets: digests appear in health check URLs and logs, and short values could be guessed
 * from plain ones.
 */
export function sealDigest(
  text: string,
  digestOf: DigestOf,
): { readonly content: string; readonly digest: string } {
  const digest = digestOf(text).slice(0, shownCharacters);
  return { content: text.replaceAll(digestPlaceholder, digest), digest };
}
