// Checks the built-in blueprints once, so that controllers and agents don't have to at every start.
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  checkedFile,
  digestOfTexts,
  parseBlueprint,
  readBlueprintFolder,
} from '../../packages/common/dist/index.js';

const directory = join(import.meta.dirname, '../../blueprints');
const checked = {};
for (const { name } of readdirSync(directory, { withFileTypes: true }).filter((entry) =>
  entry.isDirectory(),
)) {
  const files = await readBlueprintFolder(join(directory, name));
  checked[digestOfTexts(files)] = { ...(await parseBlueprint(files)), directory: '' };
}
writeFileSync(join(directory, checkedFile), `${JSON.stringify(checked)}\n`);
