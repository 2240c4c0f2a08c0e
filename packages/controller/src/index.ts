export type { Actor } from './audit/actor.js';
export { type RestoreResult, restoreBackup, verifyBackup } from './backup/restore.js';
export {
  type ControllerConfig,
  type ControllerConfigSources,
  type ControllerSettings,
  readControllerConfig,
} from './config.js';
export { type ControllerOptions, type RunningController, startController } from './controller.js';
export { runController } from './run.js';
