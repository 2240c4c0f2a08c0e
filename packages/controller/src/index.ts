export {
  type ControllerConfig,
  type ControllerConfigSources,
  type ControllerSettings,
  readControllerConfig,
} from './base/config/config.js';
export { type ControllerOptions, type RunningController, startController } from './controller.js';
export type { Actor } from './records/audit/actor.js';
export { type RestoreResult, restoreBackup, verifyBackup } from './recovery/backup/restore.js';
export { type AddResult, addController } from './recovery/moving/add-controller.js';
export { type EtcdReport, examineStore } from './recovery/moving/examine-store.js';
export { type MigrateOptions, type MigrateResult, migrateCluster } from './recovery/moving/migrate.js';
export { runController } from './run.js';
