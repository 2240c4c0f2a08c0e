import { join } from 'node:path';
import { loadBlueprints } from '../../../packages/common/dist/index.js';
import { keyTable } from './key-table.mjs';
import { contents, escaped } from './markdown.mjs';
import { root } from './sources.mjs';

const blueprints = await loadBlueprints([join(root, '.blueprints')]);
const names = blueprints.list().map(({ name }) => name);
const seen = new Map();

export const title = 'Parameters of the built-in blueprints';
export const source = 'the sources in `blueprints/`';
export const blocks = [
  `A service sets them in \`params\` of the [spec](docs/reference/spec.md). This page shows the newest version of each blueprint.
For an older one, run \`shoal blueprint show NAME@VERSION\`.`,
  contents(names),
  ...names.flatMap((name) => {
    const { version, description, parameters } = blueprints.get(name);
    const required = Object.keys(parameters).filter((key) => parameters[key].default === undefined);
    return [
      `## ${name}`,
      `${escaped(description)}. Version ${version}.`,
      keyTable({ properties: parameters, required }, name, seen),
    ];
  }),
];
