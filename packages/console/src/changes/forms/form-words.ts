/**
 * A blueprint's `description` or `expected` without the syntax of YAML, which a form would store as part of the value.
 * Released blueprints can't get separate texts for forms.
 */
export function formWords(text: string): string {
  return text
    .replace(/[;,] put [\w ]+ in quotes| in quotes|\. A mapping, or JSON text/g, '')
    .replace(/(?<=^|\s)"([^"`]+)"(?=$|[\s.,;])/g, '`$1`')
    .replace(/(?<=such as )\[([^\]]+, [^\]]+)\]/g, (_, items: string) => {
      return `the entries \`${items.replaceAll(', ', '` and `')}\``;
    })
    .replaceAll('{ secret: NAME }', 'a secret')
    .replace(/(?<=If |Default: )(true|false)\b/g, (word) => (word === 'true' ? 'Yes' : 'No'));
}

/** A plan's warning, with its advice about a secret in the words of a form. */
export function formWarning(text: string): string {
  return text.replace(/use \{ secret: NAME \}.* \(shoal secret set NAME\)$/, 'store it as a secret');
}
