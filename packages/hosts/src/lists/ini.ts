import { listError } from './entry.js';
import { assignVariables, Inventory } from './inventory.js';

/* INI libraries read a line as one key and value, but Ansible's lines have a host and several variables. */

/** Reads Ansible's INI format. A list with one host per line is its simplest case. */
export function iniInventory(text: string, source: string): Inventory {
  const inventory = new Inventory(source);
  let [group, kind] = ['ungrouped', 'hosts'];
  inventory.group(group);
  for (const [index, whole] of text.split('\n').entries()) {
    const line = whole.trim();
    const place = `${source}:${index + 1}`;
    if (/^([#;]|$)/.test(line)) continue;
    const section = /^\[([^\s:\]]+)(?::(\w+))?\]\s*(?:#.*)?$/.exec(line);
    if (section !== null) {
      [group, kind] = [section[1] ?? '', section[2] ?? 'hosts'];
      if (!['hosts', 'vars', 'children'].includes(kind))
        throw listError(place, 'expected [GROUP], [GROUP:vars] or [GROUP:children]');
      inventory.group(group);
    } else if (kind === 'vars') {
      assignVariables(inventory.group(group).variables, Object.fromEntries([assignment(line, place)]));
    } else {
      const [name = '', ...rest] = wordsOf(line);
      if (/[,;]/.test(name)) throw listError(place, 'expected one host, or the headings of a table', formats);
      if (kind === 'children') inventory.group(name).parents.add(group);
      else
        inventory.addHosts(
          group,
          name,
          Object.fromEntries(rest.map((word) => assignment(word, place))),
          index + 1,
        );
    }
  }
  return inventory;
}

const formats =
  'Use one host per line, an Ansible inventory, or CSV with headings such as name,address,user,port,site.';

/** The words before a comment. Quotes keep a word together. */
function wordsOf(line: string): string[] {
  const words = line.match(/#.*|(?:"[^"]*"|'[^']*'|\\.|[^\s#])+/g) ?? [];
  return words.filter((word) => !word.startsWith('#'));
}

function assignment(text: string, place: string): [string, string] {
  const at = text.indexOf('=');
  // The text isn't shown: it may be part of a password.
  if (at < 1) throw listError(place, 'expected NAME=VALUE, found a word without "="', formats);
  const value = wordsOf(text.slice(at + 1)).join(' ');
  return [text.slice(0, at).trim(), value.replace(/^(["'])(.*)\1$/, '$2')];
}
