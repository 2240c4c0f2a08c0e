import { isDeepStrictEqual } from 'node:util';
import { isWildcard, parseAddress } from '@shoal/common';

/** Values of `controller.yaml` by dotted path. */
export type Settings = Readonly<Record<string, unknown>>;

/** The settings that also fit another host. */
export function sharedSettings(settings: Settings): Settings {
  const fits = ([path, value]: [string, unknown]): boolean =>
    path.endsWith('.listen')
      ? isWildcard(parseAddress(String(value)).host)
      : !/^(name|dataDir|log\..*|.*\.advertise)$/.test(path);
  return Object.fromEntries(Object.entries(settings).filter(fits));
}

/** The files and folders that settings name. */
export function pathsIn(value: unknown, setting = ''): { readonly setting: string; readonly path: string }[] {
  if (typeof value === 'string')
    return /File$|\.headerFiles\.|^(license|blueprints|backup\.folder)$/.test(setting)
      ? [{ setting, path: value }]
      : [];
  if (Array.isArray(value)) return value.flatMap((item) => pathsIn(item, setting));
  return Object.entries(value ?? {}).flatMap(([key, item]) =>
    pathsIn(item, setting === '' ? key : `${setting}.${key}`),
  );
}

/** What a new controller takes from the cluster, and the paths of its own settings that differ and stay. */
export function mergeSettings(own: Settings, shared: Settings): { taken: Settings; kept: string[] } {
  const different = Object.entries(shared).filter(([path, value]) => !isDeepStrictEqual(own[path], value));
  const stays = (path: string): boolean => path in own && path !== 'cluster.name';
  return {
    taken: Object.fromEntries(different.filter(([path]) => !stays(path))),
    kept: different.map(([path]) => path).filter(stays),
  };
}
