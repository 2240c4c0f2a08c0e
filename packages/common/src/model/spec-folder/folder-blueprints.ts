import {
  blueprintFile,
  blueprintFilesOf,
  isBlueprintPath,
  templatesFolder,
} from '../blueprint-loader/blueprint-files.js';
import { parseBlueprint } from '../blueprint-loader/parse-blueprint.js';
import { type FolderReader, folderError } from './spec-files.js';

/** A blueprint in a spec's folder. */
export interface FolderBlueprint {
  readonly version: string;
  /** Its folder, for messages. */
  readonly file: string;
  /** The text of each file, by path. */
  readonly files: Readonly<Record<string, string>>;
}

/**
 * Reads and checks `blueprints/NAME/`.
 * @throws ShoalError `invalid_input`, also if the blueprint has another name
 */
export async function readFolderBlueprint(reader: FolderReader, name: string): Promise<FolderBlueprint> {
  const folder = `blueprints/${name}`;
  const hasTemplates = (await reader.names(folder)).includes(templatesFolder);
  const templates = hasTemplates ? await reader.names(`${folder}/${templatesFolder}`) : [];
  const files: Record<string, string> = { [blueprintFile]: await reader.text(`${folder}/${blueprintFile}`) };
  for (const path of templates.map((template) => `${templatesFolder}/${template}`).filter(isBlueprintPath))
    if (!(await reader.isFolder(`${folder}/${path}`))) files[path] = await reader.text(`${folder}/${path}`);
  const file = reader.shown(folder);
  const blueprint = await parseBlueprint(blueprintFilesOf(files, file));
  if (blueprint.name === name) return { version: blueprint.version, file, files };
  throw folderError(`${file} has the blueprint "${blueprint.name}"; rename the folder to that`);
}
