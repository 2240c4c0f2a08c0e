import { messageOf, plainText } from '@shoal/common';
import { parse } from 'yaml';
import { listError } from './entry.js';
import { assignVariables, Inventory } from './inventory.js';

/** Reads Ansible's YAML format, and the JSON that `ansible-inventory --list` prints. */
export function yamlInventory(text: string, source: string): Inventory {
  const inventory = new Inventory(source);
  const mapping = (value: unknown, path: string): Record<string, unknown> => {
    if (value === null || value === undefined) return {};
    if (typeof value === 'object' && !Array.isArray(value)) return value as Record<string, unknown>;
    if (
      Array.isArray(value) &&
      value.every((item) => typeof item === 'string') &&
      /\.(hosts|children)$/.test(path)
    )
      return Object.fromEntries(value.map((name) => [name, null]));
    throw listError(
      source,
      `${plainText(path)}: expected a mapping, as in an Ansible inventory`,
      'For a dynamic inventory, use the output of: ansible-inventory --list',
    );
  };
  const { _meta, ...groups } = mapping(parseYaml(text, source), 'top level');
  const hostVariables = mapping(mapping(_meta, '_meta')['hostvars'], '_meta.hostvars');
  const read = (name: string, content: unknown, above: readonly unknown[]): void => {
    if (above.includes(content)) throw listError(source, `group "${plainText(name)}" contains itself`);
    const { hosts, vars, children, ...others } = mapping(content, name);
    const [other] = Object.keys(others);
    if (other !== undefined)
      throw listError(
        source,
        `${plainText(name)}: expected hosts, vars or children, found "${plainText(other)}"`,
      );
    assignVariables(inventory.group(name).variables, mapping(vars, `${name}.vars`));
    for (const [pattern, own] of Object.entries(mapping(hosts, `${name}.hosts`)))
      inventory.addHosts(name, pattern, mapping(own ?? hostVariables[pattern], pattern));
    for (const [child, inner] of Object.entries(mapping(children, `${name}.children`))) {
      inventory.group(child).parents.add(name);
      read(child, inner, [...above, content]);
    }
  };
  for (const [name, content] of Object.entries(groups)) read(name, content, []);
  return inventory;
}

/** More lenient than Shoal's own files: inventories have merge keys, and tags such as `!vault`. */
function parseYaml(text: string, source: string): unknown {
  try {
    return parse(text, { merge: true, logLevel: 'error', maxAliasCount: 10_000 });
  } catch (error) {
    // The other lines quote the file, which may hold passwords.
    throw listError(source, plainText(messageOf(error).replace(/:?\n.*/s, '')));
  }
}
