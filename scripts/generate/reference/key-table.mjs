import { code, escaped, table } from './markdown.mjs';

/**
 * A table of the keys of a JSON Schema, with those inside of them: `a.b`, `list[].b`, and `map.NAME.b`.
 * Keys of a `group` are described once. `seen` holds their places by their schemas, and can be shared by tables.
 */
export function keyTable(schema, heading = '', seen = new Map()) {
  return table(['key', 'type', 'default', 'description'], rowsInside(schema, '', { heading, seen }));
}

function rowsInside({ properties = {}, required = [], items, additionalProperties }, path, known) {
  const prefix = path === '' ? '' : `${path}.`;
  const repeated = new Map();
  const first = Object.entries(properties).filter(([name, key]) => {
    if (key.group === undefined) return true;
    const id = JSON.stringify([name, key]);
    const place = known.seen.get(id);
    if (place === undefined) known.seen.set(id, `${code(path)} of [${known.heading}](#${known.heading})`);
    else repeated.set(place, [...(repeated.get(place) ?? []), code(name)]);
    return place === undefined;
  });
  return [
    ...first.flatMap(([name, key]) => [
      [code(prefix + name), typeText(key), defaultText(key, required.includes(name)), description(key)],
      ...rowsInside(key, prefix + name, known),
    ]),
    ...[...repeated].map(([place, names]) => [
      code(`${prefix}*`),
      '',
      '',
      `As in ${place}: ${names.join(', ')}.`,
    ]),
    ...(items === undefined ? [] : rowsInside(items, `${path}[]`, known)),
    ...(typeof additionalProperties === 'object'
      ? rowsInside(additionalProperties, `${prefix}NAME`, known)
      : []),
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
