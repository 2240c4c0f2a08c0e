import { runUntilSignal, SerialQueue } from '@shoal/common';
import type { ControllerOptions } from './config.js';
import { startController } from './controller.js';
import { hasStagedData } from './recovery/backup/replace-data.js';
import { saveMemory } from './save-memory.js';

/**
 * `shoal controller run`: starts a controller and resolves when it has stopped, on SIGTERM or SIGINT. A
 * second signal ends the process immediately. SIGHUP makes it read its license file again, or restart with
 * the data that `shoal restore` has prepared.
 *
 * @throws ShoalError like `startController`
 */
export async function runController(options: ControllerOptions): Promise<void> {
  saveMemory();
  await runUntilSignal(
    (signal, fail) => startRestartable({ ...options, signal }, fail),
    (controller) => controller.reload(),
  );
}

async function startRestartable(options: ControllerOptions, fail: (error: unknown) => void) {
  const start = async () => {
    const started = await startController(options);
    started.ended?.catch((error: unknown) => started.stop().then(() => fail(error)));
    return started;
  };
  const queue = new SerialQueue();
  let controller = await start();
  let isStopping = false;
  const reload = async (): Promise<void> => {
    if (isStopping) return;
    if (!hasStagedData(controller.config.dataDir)) return controller.reload();
    await controller.stop();
    controller = await start();
  };
  return {
    reload: () => queue.run(reload),
    stop: () => {
      isStopping = true;
      return queue.run(() => controller.stop());
    },
  };
}
