import type { RevisionDiff, SpecChange } from '../api/views/revision-views.js';

type Differences = Pick<RevisionDiff, 'changes' | 'secrets'>;

/** The service in a path like `services.web.count` or `blueprint of web`. Undefined: it is another setting. */
export function serviceOfChange({ path }: SpecChange): string | undefined {
  return /(?:^services\.| of )([^.]+)/.exec(path)?.[1];
}

/** What a restore of only these services changes. A secret that others use too stays. Default: all services and settings. */
export function differencesOf(
  { changes, secrets }: Differences,
  services?: readonly string[],
  withSettings = false,
): Differences {
  const isMeant = (name = ''): boolean => (withSettings && name === '') || (services?.includes(name) ?? true);
  return {
    changes: changes.filter((change) => isMeant(serviceOfChange(change))),
    secrets: secrets.filter((secret) => secret.services.every((name) => isMeant(name))),
  };
}
