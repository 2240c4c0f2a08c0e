import { maxFieldLength } from './parsed-line.js';

/** Text fields without empty and missing ones and nginx's `-`. */
export function presentFields(fields: Readonly<Record<string, string | undefined>>): Record<string, string> {
  const present: Record<string, string> = {};
  for (const name in fields) {
    const value = fields[name];
    if (value !== undefined && value !== '' && value !== '-') present[name] = value.slice(0, maxFieldLength);
  }
  return present;
}
