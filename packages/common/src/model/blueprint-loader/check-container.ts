import type { DocumentPath } from '../../base/config/yaml-document.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import { usedVariables } from '../template/used-variables.js';

interface Mistake {
  readonly path: DocumentPath;
  readonly message: string;
}

/** Mistakes in the use of `process.container` that the schema can't express. */
export async function checkContainer({ process, steps, logs = [] }: Blueprint): Promise<Mistake[]> {
  const { container, ...others } = process;
  if (container === undefined) {
    return [...logs.entries()]
      .filter(([, log]) => log.container !== undefined)
      .map(([index, { source }]) => ({
        path: ['logs', index, 'container'],
        message: `log source "${source}": the blueprint has no process.container`,
      }));
  }
  const mistakes: Mistake[] = Object.keys(others).map((key) => ({
    path: ['process', key],
    message: `process.${key} can't be combined with process.container, which has its own settings`,
  }));
  const last = steps.at(-1);
  if (last?.type !== 'service' || last.when !== undefined) {
    const message = 'a container needs a last step of type "service", without "when"';
    mistakes.push({ path: ['steps'], message });
  }
  for (const key of ['image', 'registry'] as const) {
    const other = (await usedVariables(container[key] ?? '')).find(({ path }) => path[0] !== 'params');
    if (other === undefined) continue;
    mistakes.push({
      path: ['process', 'container', key],
      message: `process.container.${key} can only use params, because the controller renders it too; found ${other.path.join('.')}`,
    });
  }
  return mistakes;
}
