import type { AdoptedStep, CarriedFile } from '@shoal/common';
import { fromCarried } from '../adopt/carried-file.js';
import type { RenderedAdopted } from '../model/rendered.js';
import type { Renderer } from '../template/renderer.js';
import { common } from '../template/values.js';

/** Renders the step of an adopted program. The files' own texts aren't templates. */
export async function renderAdopted(step: AdoptedStep, renderer: Renderer): Promise<RenderedAdopted> {
  const json = async (key: 'files' | 'secrets' | 'overwrite'): Promise<unknown> =>
    JSON.parse(await renderer.text(step[key], `${step.id}.${key}`));
  const secrets = (await json('secrets')) as Record<string, string>;
  const files = Object.entries((await json('files')) as Record<string, CarriedFile>);
  return {
    type: 'adopted',
    ...common(step),
    program: step.program,
    files: files.sort(([a], [b]) => (a < b ? -1 : 1)).map(([path, file]) => fromCarried(path, file, secrets)),
    overwrite: (await json('overwrite')) === true,
  };
}
