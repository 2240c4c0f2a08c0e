import { createRedactor, isSecretName, type NamedValue, type Redactor, readTextFile } from '@shoal/common';

const hidden = '[redacted]';
/** Besides secrets: fields with the content of managed files, the output of their programs, or HTTP headers. */
const otherHiddenFields = new Set(['accessKeyId', 'difference', 'headers', 'output']);
/** Shorter values would also match ordinary words. */
const shortestSecret = 6;

/** Secrets that can be recognized in any text. The first group stays. */
const patterns: readonly RegExp[] = [
  /()-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]*?(?:-----END [A-Z ]*-----|$)/g,
  /()\b(?:shoal(?:\d+\.|_api_)[\w.-]{20,}|AGE-SECRET-KEY-[\w-]+|A[KS]IA[A-Z0-9]{16}|eyJ[\w-]+\.[\w.-]+)/g,
  // Login, path and query of an address: webhooks, signed downloads, the link for the first user.
  /(:\/\/)[^\s/"]+(?=@)/g,
  /(:\/\/[^\s/?"]+[/?])[^\s"]+/g,
  /(\b(?:Bearer|Basic) |(?:token|secret|password|key|credential|signature)=)[^\s"]+/gi,
  // Errors about an invalid file quote it.
  /(, found |is not valid JSON: ).+/g,
];

function isHidden(name: string): boolean {
  return isSecretName(name) || otherHiddenFields.has(name);
}

function textsIn(value: unknown, name = ''): NamedValue[] {
  if (typeof value === 'string') return [{ name, value }];
  if (typeof value !== 'object' || value === null) return [];
  // Headers can have any name.
  const ownName = name === 'headers' ? name : name === 'headerFiles' ? 'secretFile' : undefined;
  return Object.entries(value).flatMap(([key, inner]) => textsIn(inner, ownName ?? key));
}

/** The files with secrets that a configuration names: `tokenFile`, `passwordFile` and so on. */
export function secretFiles(config: object): string[] {
  return textsIn(config)
    .filter(({ name }) => name === 'urlFile' || (name.endsWith('File') && isSecretName(name.slice(0, -4))))
    .map(({ value }) => value);
}

/** Finds the secrets of a configuration, and of the files that it names, in any text. */
export async function redactorFor(config: object): Promise<Redactor> {
  const inFiles = await Promise.all(
    secretFiles(config).map(async (name) => ({
      name,
      value: (await readTextFile(name).catch(() => '')).trim(),
    })),
  );
  const inline = textsIn(config).filter(({ name }) => isHidden(name) || name === 'url');
  return createRedactor([...inline, ...inFiles].filter(({ value }) => value.length >= shortestSecret));
}

/** A value as JSON, without secrets: they are found by their field's name, their value, and their form. */
export function withoutSecrets(value: unknown, known: Redactor): string {
  const replace = (name: string, inner: unknown): unknown => {
    if (inner !== undefined && isHidden(name)) return hidden;
    if (typeof inner !== 'string') return inner;
    return patterns.reduce((text, pattern) => text.replace(pattern, `$1${hidden}`), known.text(inner));
  };
  return `${JSON.stringify(value, replace, 2)}\n`;
}
