// A thread of `Workers`.
import { getPriority, setPriority } from 'node:os';
import { parentPort } from 'node:worker_threads';
import { ShoalError } from '@shoal/common/log-threads';
import { segmentTasks } from './segment-tasks.js';
import type { WorkerAnswer, WorkerRequest } from './workers.js';

try {
  // On Linux, this only applies to this thread. The main thread's requests come first.
  if (process.platform === 'linux') setPriority(Math.min(19, getPriority() + 5));
} catch {
  // A sandbox can forbid it.
}

parentPort?.on('message', async ({ name, input }: WorkerRequest) => {
  const answer: WorkerAnswer = await segmentTasks[name](input as never).then(
    (output) => ({ output }),
    (thrown: unknown) => ({ error: ShoalError.from(thrown).toJSON() }),
  );
  parentPort?.postMessage(answer);
});
