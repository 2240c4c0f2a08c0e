import { listed, type Plan } from '@shoal/common';
import { type Palette, printable } from './text.js';

/** One line for each secret and certificate that applying would create. */
export function creationLines({ create }: Plan, paint: Palette): string {
  const line = (what: string, how: string): string =>
    `${paint.good(`+ ${printable(what)}`)}: ${printable(how)}\n`;
  return [
    ...(create?.secrets ?? []).map((name) => line(`secret ${name}`, 'will be created with a random value')),
    ...(create?.certificates ?? []).map(({ name, hosts }) =>
      line(
        `certificate ${name}`,
        `will be issued by the cluster's CA${hosts.length === 0 ? '' : ` for ${listed(hosts, 5)}`}`,
      ),
    ),
  ].join('');
}
