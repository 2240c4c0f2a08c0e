import { isMapping } from '../../base/config/is-mapping.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { kindOf } from '../blueprint/kind.js';
import { applicationUser } from '../spec/application-user.js';
import { originalNameOf } from '../spec/original-names.js';
import type { Params, Spec } from '../spec/spec.js';
import { paramsOf, withCertificate, withNeed, withParams } from './spec-edits.js';

/** Where the `dataPaths` of an application are on its nodes. */
export const dataDirectory = (service: string): string => `/var/lib/shoal-data/${service}`;

/** Whether Shoal can add folders to a service of this blueprint. */
export function takesFolders(blueprint: Blueprint | undefined): boolean {
  return !!blueprint && kindOf(blueprint) === 'shared-folders' && 'createUsers' in blueprint.parameters;
}

/** The entries of the parameter `folders`, by name. Values of a wrong type are skipped. */
export function foldersOf(spec: Spec, service: string): Record<string, Params> {
  const { folders } = paramsOf(spec, service);
  const entries = Object.entries(isMapping(folders) ? folders : {});
  return Object.fromEntries(entries.filter(([, folder]) => isMapping(folder))) as Record<string, Params>;
}

/**
 * The spec in which folders and the applications that use them need no order from the user: an application waits for
 * its folders, and their service creates the application's user. That service also gets a folder for each application
 * that names it in `sharedBy`, and a certificate if it has none.
 */
export function withSharedData(spec: Spec, blueprints: BlueprintSet): Spec {
  const having = (test: (blueprint: Blueprint | undefined) => boolean) =>
    Object.entries(spec.services).flatMap(([name, one]) => (test(blueprints.get(one.blueprint)) ? name : []));
  let complete = spec;
  for (const files of having(takesFolders)) {
    complete = withOwnCertificate(complete, files);
    for (const name of having((blueprint) => !!blueprint && kindOf(blueprint) === 'application'))
      complete = withUser(withFolder(complete, files, name), files, name, blueprints);
  }
  return complete;
}

/** Each service has a name of its own, because blueprints before 1.4.0 know their peers by it. */
function withOwnCertificate(spec: Spec, files: string): Spec {
  const { certificate, hostname = `${originalNameOf(spec, files)}.files.internal` } = paramsOf(spec, files);
  if (certificate) return spec;
  return withCertificate(withParams(spec, files, { hostname }), files, 'peers', String(hostname));
}

function accountOf(spec: Spec, application: string): string {
  return String(paramsOf(spec, application)['user'] || applicationUser(originalNameOf(spec, application)));
}

function withFolder(spec: Spec, files: string, name: string): Spec {
  const { sharedBy, dataOf } = paramsOf(spec, name);
  if (sharedBy !== files || dataOf) return spec;
  const folders = foldersOf(spec, files);
  const own = originalNameOf(spec, name);
  const folder = { path: dataDirectory(own), shared: true, owner: accountOf(spec, name), mode: '0750' };
  return withParams(spec, files, { folders: { ...folders, [own]: { ...folder, ...folders[own] } } });
}

function withUser(spec: Spec, files: string, name: string, blueprints: BlueprintSet): Spec {
  const [account, folders] = [accountOf(spec, name), Object.values(foldersOf(spec, files))];
  const { writablePaths = [] } = paramsOf(spec, name);
  const isOwner = folders.some(({ owner, group }) => owner === account || group === account);
  const isWriter = folders.some(({ path }) =>
    [writablePaths].flat().some((own) => `${own}/`.startsWith(`${path}/`)),
  );
  if (!isOwner && !isWriter) return spec;
  const { createUsers = [] } = paramsOf(spec, files);
  const users = [...new Set([createUsers, isOwner ? account : []].flat())].sort();
  return withNeed(withParams(spec, files, { createUsers: users }), name, files, blueprints);
}
