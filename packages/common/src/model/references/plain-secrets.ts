import { isMapping } from '../../base/config/is-mapping.js';
import type { DocumentPath } from '../../base/config/yaml-document.js';
import { memoizeByIdentities } from '../../base/memoize.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import { parameterPlaces, type SchemaPlace, schemaPlaces } from '../blueprint/schema-places.js';
import { keyIn } from '../manifest/resolve-params.js';
import { isSecretReference, replaceReferences } from '../secrets/references.js';
import { isCredential, takesSecrets } from '../secrets/secret-variable.js';
import type { Params } from '../spec/spec.js';
import { textsOf } from '../template/template-texts.js';
import { addressesAmong } from './address-references.js';
import { referencesAmong, replaceCertificates } from './certificate-references.js';
import { joinedTextsAmong } from './joined-texts.js';
import { keyReferencesAmong } from './key-references.js';
import { pem } from './secret-exposures.js';

/** A part of the parameters that has a secret as plain text. */
export interface PlainPlace extends Pick<SchemaPlace, 'path' | 'value'> {
  /** The secret texts in the value, without references. Never empty. */
  readonly texts: readonly { readonly path: DocumentPath; readonly text: string }[];
}

const privateKey = /-----BEGIN [A-Z ]*PRIVATE KEY-----/;

/** The places with plain text within a secret parameter, or within a secret part of one, or with a private key. */
export function plainSecrets(blueprint: Blueprint, params: Params): PlainPlace[] {
  return Object.entries(blueprint.parameters).flatMap(([name, schema]): PlainPlace[] => {
    const key = keyIn(params, name, schema);
    if (key === undefined) return [];
    const marked = schemaPlaces(schema, params[key], [key])
      .filter((place) => place.schema['secret'] === true)
      .map((place) => ({ path: place.path, value: place.value, texts: plainTexts(place) }))
      .filter(({ texts }) => texts.length > 0);
    const texts = [...textsOf(params[key], [key])].filter(({ text }) => privateKey.test(text));
    const isMarked = (text: string) => marked.some((place) => place.texts.some((one) => one.text === text));
    return texts.every(({ text }) => isMarked(text))
      ? marked
      : [...marked, { path: [key], value: params[key], texts }];
  });
}

/** The places with a plain secret, and the others that look like one. Each plan asks for those of all services. */
export const plainPlaces: (
  blueprint: Blueprint,
  params: Params,
) => Readonly<Record<'known' | 'guessed', readonly PlainPlace[]>> = memoizeByIdentities(
  (blueprint, params) => {
    const known = plainSecrets(blueprint, params);
    const guessed = plainCredentials(blueprint, params).filter(
      (place) => !known.some(({ texts }) => texts.some(({ path }) => path.join() === place.path.join())),
    );
    return { known, guessed };
  },
);

/** A blueprint can't mark the entries that users name themselves, such as variables and headers. */
function plainCredentials(blueprint: Blueprint, params: Params): PlainPlace[] {
  return parameterPlaces(blueprint, params).flatMap(({ path: above, schema, value }) =>
    Object.entries(isMapping(schema['additionalProperties']) && isMapping(value) ? value : {}).flatMap(
      ([name, text]) => {
        if (typeof text !== 'string' || !isCredential(name, text) || !takesSecrets(above.at(-1))) return [];
        const path = [...above, name];
        return { path, value: text, texts: [{ path, text }] };
      },
    ),
  );
}

function plainTexts({ path, schema, value }: SchemaPlace): PlainPlace['texts'] {
  if (typeof value === 'number') return [{ path, text: String(value) }];
  // A parameter for PEM may name a file instead.
  if (String(schema['pattern']).includes(pem) && typeof value === 'string' && value.startsWith('/'))
    return [];
  const places = schemaPlaces(schema, value, []);
  const withSecrets = joinedTextsAmong(places).filter(({ parts }) => parts.some(isSecretReference));
  const references = [
    ...referencesAmong(places),
    ...keyReferencesAmong(places),
    ...addressesAmong(places),
    ...withSecrets,
  ];
  const plain = replaceReferences(
    replaceCertificates(value, references, () => ''),
    () => '',
  );
  return [...textsOf(plain, path)].filter(({ text }) => text !== '');
}
