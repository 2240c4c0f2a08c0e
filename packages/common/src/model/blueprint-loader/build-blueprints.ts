import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { problemsError } from '../../base/errors/problems.js';
import type { Problem } from '../../base/errors/shoal-error.js';
import type { LoadedBlueprint } from '../blueprint/blueprint-set.js';
import { areSame, blueprintFile } from './blueprint-files.js';
import { checkedFile, digestOfTexts } from './checked-blueprints.js';
import { type FlatSource, flattenSource } from './flatten-source.js';
import { blueprintHash, inspectBlueprint } from './parse-blueprint.js';
import { parseReleasedHashes, releasedFile } from './released-hashes.js';
import { readTree, type SourceTree, sourcesStamp, treeDigest } from './source-tree.js';

interface Built {
  readonly folder: string;
  readonly texts: SourceTree;
  readonly blueprint: LoadedBlueprint;
}

/**
 * Builds the blueprints in `sources` to one folder each in `output`, and checks them.
 * Throws `invalid_input` with the problems, at their paths below `sources`, and then writes nothing.
 */
export async function buildBlueprints(sources: string, output: string): Promise<void> {
  const tree = readTree(sources);
  const built = await buildSources(tree);
  const files = built.flatMap(({ folder, texts }) =>
    [...texts].map(([path, text]) => [`${folder}/${path}`, text] as const),
  );
  replaceTree(output, new Map([...files, [releasedFile, tree.get(releasedFile) ?? '']]));
  const checked = built.map(({ texts, blueprint }) => [
    digestOfTexts({ texts }),
    { ...blueprint, directory: '' },
  ]);
  writeFileSync(join(output, checkedFile), `${JSON.stringify(Object.fromEntries(checked))}\n`);
  writeFileSync(join(output, sourcesStamp), treeDigest(tree));
}

async function buildSources(tree: SourceTree): Promise<Built[]> {
  const names = topFolders(tree).filter((name) => name !== releasedFile && name !== 'shared');
  const flats = names.map((folder) => ({ folder, ...flattenSource(tree, folder) }));
  refuseAny(flats.flatMap(({ problems }) => problems));
  const problems = [...tree.keys()]
    .filter((path) => path !== releasedFile && !flats.some(({ used }) => used.has(path)))
    .map((path) => at(path, `nothing uses this file; ${unusedAdvice(path)}, or delete it`));
  const released = parseReleasedHashes(tree.get(releasedFile) ?? '');
  const built: Built[] = [];
  for (const { folder, files } of flats) {
    const texts = new Map([...files].map(([path, lines]) => [path, lines.map(({ text }) => text).join('')]));
    const { blueprint, problems: found } = await inspectBlueprint({ place: folder, texts });
    problems.push(...found.map((problem) => inSource(problem, folder, files)));
    if (blueprint === undefined) continue;
    built.push({ folder, texts, blueprint });
    const hash = released.get(`${blueprint.name}@${blueprint.version}`);
    if (hash !== undefined && hash !== blueprintHash(blueprint)) {
      const message = `version ${blueprint.version} is released, but this source builds to something else; raise its version`;
      problems.push(at(`${folder}/${blueprintFile}`, message));
    }
  }
  refuseAny(problems);
  return built;
}

/** Moves a problem from a built file to the line that it came from. */
function inSource(problem: Problem, folder: string, files: FlatSource['files']): Problem {
  const { message, position } = problem;
  const line = position && files.get(position.file.slice(folder.length + 1))?.[position.line - 1];
  if (!line) return problem;
  return {
    message: line.at.file.startsWith('shared/') ? `in ${folder}: ${message}` : message,
    position: { ...line.at, column: Math.max(1, line.at.column + position.column) },
  };
}

function unusedAdvice(path: string): string {
  return path.endsWith('.py') ? 'put it in program/ and name it after #program' : 'name it after #include';
}

/** Programs that are running may read the folder, so it is only touched if it differs. */
function replaceTree(folder: string, files: SourceTree): void {
  if (existsSync(folder) && areSame(readTree(folder), files)) return;
  rmSync(folder, { recursive: true, force: true });
  for (const [path, text] of files) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
}

function refuseAny(problems: readonly Problem[]): void {
  if (problems.length > 0) throw problemsError(problems, 'blueprint-invalid');
}

const at = (file: string, message: string): Problem => ({ message, position: { file, line: 1, column: 1 } });
const topFolders = (tree: SourceTree): string[] => [
  ...new Set([...tree.keys()].map((path) => path.replace(/\/.*/, ''))),
];
