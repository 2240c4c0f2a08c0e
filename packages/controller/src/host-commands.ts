// What `shoal` does on a controller's host, beside the running controller or without one.
import type { BackupContentView } from '@shoal/common';
import { configFormat } from './config.js';
import * as restore from './recovery/backup/restore.js';
import * as add from './recovery/moving/add-controller.js';
import * as migrate from './recovery/moving/migrate.js';

export type { RestoreResult } from './recovery/backup/restore.js';
export type { AddResult } from './recovery/moving/add-controller.js';
export type { MigrateOptions, MigrateResult } from './recovery/moving/migrate.js';

export const verifyBackup = (
  options: Parameters<typeof restore.verifyBackup>[0],
): Promise<BackupContentView> => restore.verifyBackup(options, configFormat);
export const restoreBackup = (options: restore.RestoreOptions): Promise<restore.RestoreResult> =>
  restore.restoreBackup(options, configFormat);
export const addController = (options: add.AddOptions): Promise<add.AddResult> =>
  add.addController(options, configFormat);
export const migrateCluster = (options: migrate.MigrateOptions): Promise<migrate.MigrateResult> =>
  migrate.migrateCluster(options, configFormat);
