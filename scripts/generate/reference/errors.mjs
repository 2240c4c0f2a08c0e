import { code, table } from './markdown.mjs';
import { read } from './sources.mjs';

const folder = 'packages/common/src/base/errors/reasons/';
const sections = {
  common: ['## Shared by all programs', "`certificate-...` is about the client's certificate."],
  controller: ['## Controller'],
  api: ['## API'],
  agent: [
    '## Agent',
    `\`rendered-...\` is about a value that a template rendered to, \`local-...\` about the files of a
[standalone agent](docs/reference/configuration-agent.md#without-a-cluster).`,
  ],
  host: ['## Hosts over SSH'],
  cli: ['## Command line'],
};

/** The reasons of a file, each with the one-line docstring above it. */
function rows(file) {
  const found = read(file).matchAll(/^(?: {2}\/\*\* (.+) \*\/\n)? {2}'?([a-z0-9-]+)'?: '(\w+)',$/gm);
  return [...found].map(([, meaning = '', reason, kind]) => [code(reason), code(kind), meaning]);
}

export const title = 'Error reasons';
export const source = code(folder);
export const blocks = [
  `Every error has a \`code\`, the kind of failure, and a \`reason\`, its exact cause. Both are stable, so scripts can rely on
them. Messages may change. The [API](docs/reference/api.md#errors) returns both, and commands print them with \`--json\`.
The code decides the [exit code](docs/reference/cli.md#exit-codes).`,
  'Unexpected errors have the reason `internal`. Errors from other programs may have their code as the reason.',
  ...Object.entries(sections).flatMap(([name, head]) => [
    ...head,
    table(['reason', 'code', 'notes'], rows(`${folder}${name}-reasons.ts`)),
  ]),
];
