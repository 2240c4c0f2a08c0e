import { runUntilSignal } from '@shoal/common';
import { hasStagedData } from './backup/replace-data.js';
import { type ControllerOptions, startController } from './controller.js';
import { SerialQueue } from './store/serial-queue.js';

/**
 * `shoal controller run`: starts a controller and resolves when it has stopped, on SIGTERM or SIGINT. A
 * second signal ends the process immediately. SIGHUP makes it read its license file again, or restart with
 * the data that `shoal restore` has prepared.
 *
 * @throws ShoalError like `startController`
 */
export async function runController(options: ControllerOptions): Promise<void> {
  await runUntilSignal(
    () => startRestartable(options),
    (controller) => controller.reload(),
  );
}

async function startRestartable(options: ControllerOptions) {
  const queue = new SerialQueue();
  let controller = await startController(options);
  let isStopping = false;
  const reload = async (): Promise<void> => {
    if (isStopping) return;
    if (!hasStagedData(controller.config.dataDir)) return controller.reload();
    await controller.stop();
    controller = await startController(options);
  };
  return {
    reload: () => queue.run(reload),
    stop: () => {
      isStopping = true;
      return queue.run(() => controller.stop());
    },
  };
}
