import { keyTable } from './key-table.mjs';
import { read } from './sources.mjs';

export const title = 'Settings';
export const source = '`docs/schemas/`, whose texts are in `scripts/generate/schema-notes/`';
export const blocks = [
  `These are the keys of [controller.yaml](#controlleryaml), [agent.yaml](#agentyaml) and the spec,
[cluster.yaml](#clusteryaml). The first two files can be empty. In a key, a dot stands for nesting, \`[]\` for an entry of
a list, and \`NAME\` for a name that you choose. A key is only *required* if the mapping that contains it is set.

Write durations as \`500ms\`, \`10s\`, \`5m\`, \`24h\`, \`7d\`, \`1h30m\`. Write sizes as \`64MiB\`, \`2GiB\`, or a number of bytes.`,
  ...['controller', 'agent'].flatMap((name) => [
    `## ${name}.yaml`,
    `See also [how to configure the ${name}](configuration-${name}.md).`,
    keyTable(JSON.parse(read(`docs/schemas/${name}.schema.json`))),
  ]),
  '## cluster.yaml',
  'See also [how the spec works](spec.md), and the [parameters of each blueprint](parameters.md).',
  keyTable(JSON.parse(read('docs/schemas/cluster.schema.json'))),
];
