const secretName =
  /passw|passphrase|\bpass\b|\bpwd?\b|secret|token|credential|authorization|cookie|webhook|\bkeys?\b|apikey|\benv\b|environment|variables|headers/i;

/** Whether a field or key with this name usually holds secrets: `clientSecret`, `API_KEY`, `env`. */
export function isSecretName(name: string): boolean {
  return secretName.test(name.replace(/([a-z])([A-Z])/g, '$1 $2').replaceAll('_', ' '));
}

const secretForms = [
  /PRIVATE KEY|AGE-SECRET-KEY/,
  /\b(Bearer|Basic) +\S{8}/,
  // A user or a password in an address, and a query, which may be a signature.
  /:\/\/[^\s/]{1,500}@|:[^\s:@]{1,500}@/,
  /[?&][\w.-]{1,100}=/,
  /hooks?[./]/i,
];

/** Long, with letters and digits that often alternate, or with many changes of case. */
function looksRandom(word: string): boolean {
  return (word.match(/[a-zA-Z]\d|[a-z][A-Z]/g)?.length ?? 0) >= 4;
}

/** Whether a text may hold a secret, by its looks. It errs on the side of yes. A checksum needs its `sha256`. */
export function looksSecret(text: string): boolean {
  const rest = text.replace(/@?sha256\W{1,3}[0-9a-f]{64}|\bxn--[a-z0-9-]+|\{ *secret: *[\w.-]+ *\}/gi, '');
  const assigned = rest.match(/--[\w-]+|\b\w{1,100}["']? ?[:=]/g) ?? [];
  return (
    secretForms.some((form) => form.test(rest)) ||
    assigned.some(isSecretName) ||
    (rest.match(/[\w+-]{20,}/g) ?? []).some(looksRandom)
  );
}

/** A copy of JSON data in which each text that looks like a secret is empty. */
export function blankSecrets<T>(value: T): T {
  const blank = (key: string, part: unknown) =>
    typeof part === 'string' && looksSecret(/sha256/i.test(key) ? `sha256:${part}` : part) ? '' : part;
  return JSON.parse(JSON.stringify(value, blank));
}
