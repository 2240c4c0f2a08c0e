import type { DocumentPath } from '../../base/config/yaml-document.js';

/** All texts within a value, with their paths. */
export function* textsOf(
  value: unknown,
  path: DocumentPath,
): Generator<{ path: DocumentPath; text: string }> {
  if (typeof value === 'string') yield { path, text: value };
  else if (Array.isArray(value)) for (const [i, item] of value.entries()) yield* textsOf(item, [...path, i]);
  else if (typeof value === 'object' && value !== null) {
    for (const [key, member] of Object.entries(value)) yield* textsOf(member, [...path, key]);
  }
}

/** The template expressions in a text. */
export function templatesOf(text: string): string {
  return [...text.matchAll(/\{[{%][\s\S]*?[}%]\}/g)].map(([template]) => template).join('\n');
}
