export type { Actor } from './audit/actor.js';
export { type RestoreResult, restoreBackup, verifyBackup } from './backup/restore.js';
export {
  type ControllerConfig,
  type ControllerConfigSources,
  type ControllerSettings,
  readControllerConfig,
} from './config.js';
export { type ControllerOptions, type RunningController, startController } from './controller.js';
export { type AddResult, addController } from './moving/add-controller.js';
export { type EtcdReport, examineStore } from './moving/examine-store.js';
export { type MigrateOptions, type MigrateResult, migrateCluster } from './moving/migrate.js';
export { runController } from './run.js';
