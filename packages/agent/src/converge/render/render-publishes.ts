import { StepError } from '../../host/step-error.js';
import type { Published } from '../model/rendered.js';
import type { Renderer } from '../template/renderer.js';

/** Renders the lines `PATH URL`. `keySets`: the names of the service's sets, by path. Throws StepError. */
export async function renderPublishes(
  template: string | undefined,
  renderer: Renderer,
  keySets: ReadonlyMap<string, string> | undefined,
): Promise<Published[]> {
  if (template === undefined) return [];
  const lines = (await renderer.text(template, 'publishes')).split('\n').map((line) => line.trim());
  return [...new Set(lines)]
    .filter((line) => line !== '')
    .map((line) => {
      const [, path = '', url = ''] = /^(.*\S)\s+(https?:\/\/\S+)$/.exec(line) ?? [];
      const set = keySets?.get(path);
      if (set !== undefined && URL.parse(url) !== null) return { set, url };
      throw new StepError(
        `expected a parameter with { signingKey: NAME } and an http or https URL, found ${JSON.stringify(line.slice(0, 300))}`,
      );
    });
}
