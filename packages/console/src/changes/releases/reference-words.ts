import { isMapping } from '@shoal/common/words';

/** A reference in the spec, in words: `secret api-key`, `database shop on db`, `address of cache`. */
export function referenceWords(reference: Readonly<Record<string, unknown>>): string {
  const { database, service, address, host } = reference;
  if (database !== undefined && service !== undefined) return `database ${database} on ${service}`;
  if (address !== undefined) return `address of ${address}`;
  if (host !== undefined) return `host of ${host}`;
  return Object.entries(reference)
    .map(([key, value]) => `${key} ${isMapping(value) ? `from ${referenceWords(value)}` : value}`)
    .join(', ');
}
