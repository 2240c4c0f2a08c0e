import { templatesOf, textsOf } from './template-texts.js';

/**
 * Whether the templates in a blueprint, or in a part of it, use a built-in variable. A variable with the same
 * name in the blueprint hides it.
 */
export function usesVariable(
  templates: { readonly variables?: Readonly<Record<string, string>> },
  name: string,
): boolean {
  if (Object.hasOwn(templates.variables ?? {}, name)) return false;
  const use = new RegExp(`(?<![.\\w"'-])${name}\\b`);
  return [...textsOf(templates, [])].some(
    ({ path, text }) => text.includes(name) && use.test(path.at(-1) === 'when' ? text : templatesOf(text)),
  );
}
