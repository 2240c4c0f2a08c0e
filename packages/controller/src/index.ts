export type { Actor } from './base/callers/actor.js';
export {
  type ControllerConfig,
  type ControllerConfigSources,
  type ControllerSettings,
  readControllerConfig,
} from './config.js';
export { type ControllerOptions, type RunningController, startController } from './controller.js';
export * from './host-commands.js';
export { type EtcdReport, examineStore } from './recovery/moving/examine-store.js';
export { runController } from './run.js';
