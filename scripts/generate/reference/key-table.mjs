import { code, escaped, table } from './markdown.mjs';

/** A table of the keys of a JSON Schema, with those inside of them: `a.b`, `list[].b`, and `map.NAME.b`. */
export function keyTable(schema) {
  return table(['key', 'type', 'default', 'description'], rowsInside(schema, ''));
}

function rowsInside({ properties = {}, required = [], items, additionalProperties }, path) {
  const prefix = path === '' ? '' : `${path}.`;
  return [
    ...Object.entries(properties).flatMap(([name, key]) => [
      [code(prefix + name), typeText(key), defaultText(key, required.includes(name)), description(key)],
      ...rowsInside(key, prefix + name),
    ]),
    ...(items === undefined ? [] : rowsInside(items, `${path}[]`)),
    ...(typeof additionalProperties === 'object' ? rowsInside(additionalProperties, `${prefix}NAME`) : []),
  ];
}

function typeText(key) {
  const { type, minimum, maximum } = key;
  if (key.enum !== undefined) return key.enum.map((value) => code(value === '' ? '""' : value)).join(', ');
  if (key.secret === true) return 'secret';
  if (type === 'array' && key.items !== undefined)
    return `list of ${typeText(key.items).replace(/^(string|mapping|integer)$/, '$1s')}`;
  if (minimum !== undefined && maximum !== undefined) return `${minimum} to ${maximum}`;
  const names = [type ?? 'any'].flat().map((name) => ({ array: 'list', object: 'mapping' })[name] ?? name);
  return names.join(' or ') + (minimum === undefined ? '' : ` from ${minimum}`);
}

function defaultText({ default: value }, isRequired) {
  if (value === undefined) return isRequired ? 'required' : '';
  return code(typeof value === 'string' && /^[^\n]+$/.test(value) ? value : JSON.stringify(value));
}

function description({ description, expected, formerName, examples }) {
  const sentences = [
    description ?? (expected && `Expected: ${expected}`),
    formerName && `Former name: ${code(formerName)}`,
    examples &&
      `Example: ${code(typeof examples[0] === 'string' ? examples[0] : JSON.stringify(examples[0]))}`,
  ];
  return escaped(
    sentences.flatMap((text) => (text ? [text.trim().replace(/\.?$/, '.')] : [])).join(' '),
  ).replaceAll('\n', ' ');
}
