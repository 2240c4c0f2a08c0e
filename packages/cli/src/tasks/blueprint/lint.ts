import { stat } from 'node:fs/promises';
import type { BlueprintFiles, Finding, Problem, YamlDocument } from '@shoal/common';
import {
  formatProblem,
  lintBlueprint,
  readBlueprintArchive,
  readBlueprintFolder,
  ShoalError,
} from '@shoal/common';

/**
 * Reads a blueprint from its folder or archive.
 *
 * @throws ShoalError `not_found`, `invalid_input`
 */
export async function readFiles(path: string): Promise<BlueprintFiles> {
  const found = await stat(path).catch((cause: NodeJS.ErrnoException) => {
    if (cause.code !== 'ENOENT' && cause.code !== 'ENOTDIR') throw cause;
    throw new ShoalError('file-not-found', `${path} doesn't exist`, {
      hint: 'To create a blueprint: shoal blueprint new NAME',
    });
  });
  // Otherwise every message would contain a double slash.
  const place = path.length > 1 ? path.replace(/\/+$/, '') : path;
  return found.isDirectory() ? readBlueprintFolder(place) : readBlueprintArchive(place);
}

/**
 * All errors and warnings for a blueprint, sorted by position: from its files, and from rendering it for a
 * sample host.
 */
export async function lint(files: BlueprintFiles): Promise<readonly Finding[]> {
  const { blueprint, document, findings } = await lintBlueprint(files);
  if (blueprint === undefined || document === undefined) return findings.toSorted(byPlace);
  // This is the agent's own renderer, so the result is the same on nodes. It is imported separately, because
  // the agent may not be installed.
  const { trialRender } = await import('@shoal/agent/trial-render');
  const trials: Finding[] = [];
  for (const { supervisor, step, problems } of await trialRender(blueprint)) {
    for (const problem of problems) {
      const found = { severity: 'error' as const, ...placed(problem, step, files, document) };
      const message = `${found.message} (rendered for ${supervisor}, with sample parameters)`;
      const twin = trials.some(({ position }) => samePlace(position, found.position));
      if (!twin) trials.push({ ...found, message });
    }
  }
  return [...findings, ...trials].toSorted(byPlace);
}

/** Adds the position to a rendering problem: the template file, or the step in `blueprint.yaml`. */
function placed(problem: Problem, step: string, files: BlueprintFiles, document: YamlDocument): Problem {
  const file = problem.position?.file;
  if (file !== undefined && files.texts.has(`templates/${file}`)) {
    return {
      ...problem,
      position: { ...problem.position, file: `${files.place}/templates/${file}` } as Finding['position'] &
        object,
    };
  }
  const steps = (document.value as { steps: readonly { id: string }[] }).steps;
  const index = steps.findIndex(({ id }) => id === step);
  const path = index < 0 ? [step] : ['steps', index];
  return { message: `${file ?? step}: ${problem.message}`, position: document.positionOf(path, 'key') };
}

function samePlace(a: Finding['position'], b: Finding['position']): boolean {
  return a?.file === b?.file && a?.line === b?.line && a?.column === b?.column;
}

function byPlace(a: Finding, b: Finding): number {
  const file = (a.position?.file ?? '').localeCompare(b.position?.file ?? '');
  if (file !== 0) return file;
  return (
    (a.position?.line ?? 0) - (b.position?.line ?? 0) || (a.position?.column ?? 0) - (b.position?.column ?? 0)
  );
}

/** A finding as a line: `gw/blueprint.yaml:3:5: error: unknown key "stepz"`. */
export function findingLine(finding: Finding): string {
  const { severity, message, position } = finding;
  return formatProblem({
    message: `${severity}: ${message}`,
    ...(position === undefined ? {} : { position }),
  });
}
