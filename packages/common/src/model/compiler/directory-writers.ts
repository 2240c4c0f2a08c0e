import { isMapping } from '../../base/config/is-mapping.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { kindOf } from '../blueprint/kind.js';
import { schemaAt } from '../blueprint/schema-places.js';
import type { Params, Spec } from '../spec/spec.js';
import { knownService } from './login-uses.js';
import { paramsOf, withNeed, withParams, withSecret } from './spec-edits.js';

const mappingOf = (value: unknown): Params => (isMapping(value) ? (value as Params) : {});

/**
 * The spec in which each Keycloak realm can write to its directory in the cluster: both get the password of `cn=writer`.
 * The same object if there is no such realm.
 */
export function withDirectoryWriters(spec: Spec, blueprints: BlueprintSet): Spec {
  const realms = Object.entries(spec.services).flatMap(([name, { blueprint, params }]) => {
    const definition = blueprints.get(blueprint);
    // Earlier versions and their copies only read.
    const canWrite =
      kindOf(definition) === 'identity-server' &&
      schemaAt(definition?.parameters['realms'], ['any', 'directory', 'writable']);
    return canWrite ? Object.keys(mappingOf(params?.['realms'])).map((realm) => ({ name, realm })) : [];
  });
  return realms.reduce((before, { name, realm }) => withWriter(before, name, realm, blueprints), spec);
}

function withWriter(spec: Spec, name: string, realm: string, blueprints: BlueprintSet): Spec {
  const realms = mappingOf(paramsOf(spec, name)['realms']);
  const entry = mappingOf(realms[realm]);
  const directory = mappingOf(entry['directory']);
  const server = String(directory['service']);
  const { service, blueprint } = knownService(spec, server, blueprints) ?? {};
  if (!blueprint?.parameters?.['writerPassword']) return spec;
  // Naming a directory isn't enough to get it: the realm must already have access.
  const readers = [service?.params?.['readerPassword'], service?.params?.['secondReaderPassword']];
  if (!readers.some((one) => one && JSON.stringify(one) === JSON.stringify(directory['password'])))
    return spec;
  // The account reads everything, so it would pass rules that hide people from the reader.
  const hasOwnRules = service?.params?.['access'] !== undefined;
  const hasOwnLogin = ['bindDn', 'connectionUrl', 'editMode'].some(
    (key) => key in mappingOf(directory['settings']),
  );
  if (!(directory['writable'] ?? !(hasOwnRules || hasOwnLogin))) return spec;

  const created = withSecret(spec, server, 'writerPassword', 'writer');
  const writerPassword = paramsOf(created, server)['writerPassword'] ?? '';
  const changed = { ...realms, [realm]: { ...entry, directory: { ...directory, writerPassword } } };
  return withNeed(withParams(created, name, { realms: changed }), name, server, blueprints);
}
