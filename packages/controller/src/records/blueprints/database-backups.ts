import { type Blueprint, isMapping, type Params } from '@shoal/common';

/** Whether a `postgresql` service makes backups. Versions without the action `drill` need a repository for that. */
export function makesDatabaseBackups(blueprint: Blueprint | undefined, params: Params = {}): boolean {
  const { backupEvery, backupRepository } = params;
  const hasRepository = isMapping(backupRepository) && Object.keys(backupRepository).length > 0;
  const hasDefault = blueprint?.actions?.some(({ name }) => name === 'drill') === true;
  return backupEvery !== 'never' && (hasRepository || hasDefault);
}
