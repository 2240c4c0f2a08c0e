import type { RenderedService, RenderedStep } from '../model/rendered.js';

/** The paths in a unit's `ReadWritePaths=`. */
export function writablePathsOf(unit: string): string[] {
  return [...unit.matchAll(/^ReadWritePaths=(.*)$/gm)].flatMap(
    ([, paths = '']) => paths.match(/\/\S*/g) ?? [],
  );
}

function stepPaths(step: RenderedStep): readonly string[] {
  if (step.type === 'exec') return step.directory === undefined ? [] : [step.directory];
  if (step.type === 'file') return [step.path, ...(step.mounts ?? []), ...writablePathsOf(step.content)];
  return 'path' in step ? [step.path] : [];
}

/** The paths that a service's steps and its process are known to need. */
export function usedPaths({ steps }: RenderedService): string[] {
  return steps.flatMap(stepPaths);
}
