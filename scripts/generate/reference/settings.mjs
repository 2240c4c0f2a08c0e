import { keyTable } from './key-table.mjs';
import { read } from './sources.mjs';

export const title = 'Settings';
export const source = '`docs/schemas/`, whose texts are in `scripts/generate/schema-notes/`';
export const blocks = [
  `Both files can be empty. A key is only *required* if the mapping that contains it is set.
Durations: \`500ms\`, \`10s\`, \`5m\`, \`24h\`, \`7d\`, \`1h30m\`. Sizes: \`64MiB\`, \`2GiB\`, or a number of bytes.`,
  ...['controller', 'agent'].flatMap((name) => [
    `## ${name}.yaml`,
    `See also [how to configure the ${name}](configuration-${name}.md).`,
    keyTable(JSON.parse(read(`docs/schemas/${name}.schema.json`))),
  ]),
];
