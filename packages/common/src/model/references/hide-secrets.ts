import { replaceTexts } from '../../base/config/replace-texts.js';
import { memoizeByIdentities } from '../../base/memoize.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { paramLayers } from '../manifest/resolve-params.js';
import { createRedactor } from '../secrets/redactor.js';
import type { Spec } from '../spec/spec.js';
import { plainPlaces } from './plain-secrets.js';

const name = 'in plain text';

/** How the text begins that viewers see in place of a plain secret. */
export const hiddenMark: string = `[secret ${name}`;

/** A shorter value is only hidden where it is the whole text, because it also occurs in others. */
const shortestPart = 4;

/** The values that a spec has as plain text, although they are secrets or look like some. */
export const plainSecretValues: (spec: Spec, blueprints: BlueprintSet) => ReadonlySet<string> =
  memoizeByIdentities((spec, blueprints) => {
    const places = Object.values(spec.services).flatMap((service) => {
      const blueprint = blueprints.get(service.blueprint);
      if (blueprint === undefined) return [];
      return paramLayers(service).flatMap(({ params }) =>
        Object.values(plainPlaces(blueprint, params)).flat(),
      );
    });
    return new Set(places.flatMap(({ texts }) => texts.map(({ text }) => text)));
  });

/** Hides these values in a text. Those that the `earlier` side of a diff lacks get another mark, so that it shows their change. */
export function secretHider(
  values: ReadonlySet<string>,
  earlier: ReadonlySet<string> = values,
): (text: string) => string {
  const nameOf = (value: string): string => (earlier.has(value) ? name : `${name}, new`);
  const parts = [...values].filter((value) => value.trim().length >= shortestPart);
  const redactor = createRedactor(parts.map((value) => ({ name: nameOf(value), value })));
  return (text) => (values.has(text) ? `[secret ${nameOf(text)}]` : redactor.text(text));
}

/** A spec's text without these values, also where its parameters or comments repeat them. See `secretHider`. */
export async function hideSecrets(
  text: string,
  values: ReadonlySet<string>,
  earlier?: ReadonlySet<string>,
): Promise<string> {
  if (values.size === 0) return text;
  return replaceTexts(text, ['params', 'perSite', 'perNode'], secretHider(values, earlier));
}
