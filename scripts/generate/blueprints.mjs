// Builds blueprints/ to .blueprints/ in a compiled checkout, unless that is up to date. It also checks them, so that
// controllers and agents don't have to at every start.
import { statSync } from 'node:fs';
import { join } from 'node:path';
import {
  areBlueprintsBuilt,
  checkoutBlueprints,
} from '../../packages/common/dist/model/blueprint-loader/blueprint-directory.js';
import { sourcesStamp } from '../../packages/common/dist/model/blueprint-loader/source-tree.js';

const { sources, output } = checkoutBlueprints();
const compiled = join(sources, '../packages/common/dist/.tsbuildinfo');
const changedAt = (file) => statSync(file).mtimeMs;

if (!areBlueprintsBuilt(sources, output) || changedAt(compiled) > changedAt(join(output, sourcesStamp))) {
  const { buildBlueprints } = await import(
    '../../packages/common/dist/model/blueprint-loader/build-blueprints.js'
  );
  const { formatProblems } = await import('../../packages/common/dist/base/errors/problems.js');
  await buildBlueprints(sources, output).catch((thrown) => {
    if (thrown.problems === undefined) throw thrown;
    console.error(`Mistakes in ${sources}:\n${formatProblems(thrown)}`);
    process.exit(1);
  });
}
