import { code, table } from './markdown.mjs';
import { read } from './sources.mjs';

const folder = 'packages/common/src/base/errors/reasons/';
const sections = {
  common: [
    '## Shared by all programs',
    'A *manifest* is the signed description of what one node should run, which the controller sends to its agent.',
  ],
  controller: [
    '## Controller',
    "An *addition* is one run of adding hosts from the console. The *store* is the controller's database.",
  ],
  api: ['## API'],
  agent: [
    '## Agent',
    `Reasons that begin with \`rendered-\` are about a value that a blueprint's template produced on the node, so check the
service's parameters first. Those with \`local-\` are about the files of a
[standalone agent](docs/reference/configuration-agent.md#without-a-cluster).`,
  ],
  host: ['## Hosts over SSH'],
  cli: ['## Command line'],
};

/** The reasons of a file, each with the one-line docstring above it. */
function rows(file) {
  const found = read(file).matchAll(/^(?: {2}\/\*\* (.+) \*\/\n)? {2}'?([a-z0-9-]+)'?: '(\w+)',$/gm);
  return [...found].map(([, meaning, reason, kind]) => {
    if (meaning === undefined) throw new Error(`${file}: ${reason} needs a docstring of one line`);
    return [code(reason), code(kind), meaning];
  });
}

export const title = 'Error reasons';
export const source = code(folder);
export const blocks = [
  `Every error has a \`code\`, the kind of failure, and a \`reason\`, its exact cause. Both are stable, so scripts can rely on
them. Messages may change. The [API](docs/reference/api.md#errors) returns both, and commands print them with \`--json\`.
The code decides the [exit code](docs/reference/cli.md#exit-codes).`,
  `An error's own message names the file, node or limit concerned, and its hint says what to do. An unexpected error has
the reason \`internal\`. An error that comes from another program may repeat its \`code\` as the reason. For the messages of
\`shoal status\`, see [Notices and alerts](docs/reference/notices.md).`,
  ...Object.entries(sections).flatMap(([name, head]) => [
    ...head,
    table(['reason', 'code', 'meaning'], rows(`${folder}${name}-reasons.ts`)),
  ]),
];
