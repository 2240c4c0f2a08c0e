import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { isCheckout, ShoalError, type ShoalErrorJson } from '@shoal/common';
import pLimit from 'p-limit';
import type { TaskInput, TaskName, TaskOutput } from './segment-tasks.js';

export interface WorkerRequest {
  readonly name: TaskName;
  readonly input: unknown;
}

export type WorkerAnswer = { readonly output: unknown } | { readonly error: ShoalErrorJson };

/** How many threads search and pack logs. */
export const workerCount: number = Math.min(Math.max(availableParallelism(), 2), 4);
/** A thread ends after this time without work, ms, and frees its memory. */
const idleMs = 60_000;

const semaphore = pLimit(workerCount);
/** With the timers that end them; the most recently used one is the last. */
const idle = new Map<Worker, NodeJS.Timeout>();

/** Runs a task in another thread. Tasks wait for a free one, in order of arrival. */
export function inWorker<Name extends TaskName>(
  name: Name,
  input: TaskInput<Name>,
): Promise<TaskOutput<Name>> {
  return semaphore(async () => {
    const worker = take();
    const answer = await ask(worker, { name, input });
    release(worker);
    if ('error' in answer) throw ShoalError.fromJson(answer.error);
    return answer.output as TaskOutput<Name>;
  });
}

function take(): Worker {
  const worker = [...idle.keys()].at(-1) ?? start();
  clearTimeout(idle.get(worker));
  idle.delete(worker);
  worker.ref();
  return worker;
}

function start(): Worker {
  const program = join(import.meta.dirname, isCheckout ? 'worker-main.js' : 'log-worker.cjs');
  const worker = new Worker(program, { execArgv: [], env: { ...process.env, NODE_OPTIONS: '' } });
  // `ask` reports errors during a task.
  return worker.on('error', () => undefined).once('exit', () => idle.delete(worker));
}

function release(worker: Worker): void {
  const end = (): void => {
    idle.delete(worker);
    void worker.terminate();
  };
  idle.set(worker, setTimeout(end, idleMs).unref());
  worker.unref();
}

function ask(worker: Worker, request: WorkerRequest): Promise<WorkerAnswer> {
  return new Promise((resolve, reject) => {
    const ended = (code: number): void => reject(new Error(`A thread for logs ended with code ${code}`));
    worker.once('error', reject).once('exit', ended);
    worker.once('message', (answer: WorkerAnswer) => {
      worker.off('error', reject).off('exit', ended);
      resolve(answer);
    });
    worker.postMessage(request);
  });
}
