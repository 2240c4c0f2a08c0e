import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { getPriority, setPriority } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { sampleProcess } from '../shared/processes.js';
import type { Arrival, WorkerAnswer, WorkerRequest } from './messages.js';

/** Processes that share the links or watches among them. */
export const workerCount = 4;

/** How many of `total` connections a worker has. */
export function shareOf(total: number, worker: number): number {
  return Math.floor((total + workerCount - 1 - worker) / workerCount);
}

/** The processes at the other end of the connections. */
export class Workers {
  readonly #children: readonly ChildProcess[];
  /** Bytes of a signed manifest that arrived; 0: none did. */
  manifestBytes = 0;

  /** `execPath`: the Node.js that runs them. */
  constructor(execPath: string = process.execPath) {
    const program = fileURLToPath(new URL('./worker.js', import.meta.url));
    this.#children = Array.from({ length: workerCount }, () => fork(program, { execPath, execArgv: [] }));
    // The server gets a core before the clients do, which in a real cluster have their own hosts.
    for (const { pid } of this.#children) {
      if (pid !== undefined) setPriority(pid, Math.min(getPriority() + 10, 19));
    }
  }

  /** Asks each of them; resolves with their answers. */
  ask(requestOf: (worker: number) => WorkerRequest): Promise<WorkerAnswer[]> {
    const answers = this.#children.map(async (child, index) => {
      const answer = await answerOf(child, requestOf(index));
      if (answer.error !== undefined) throw new Error(`worker ${index}: ${answer.error}`);
      this.manifestBytes = answer.manifestBytes || this.manifestBytes;
      return answer;
    });
    return Promise.all(answers);
  }

  /** The sum of a figure over all workers. */
  async total(figure: 'connected' | 'samplesConfirmed'): Promise<number> {
    const answers = await this.ask(() => ({ kind: 'collect' }));
    return answers.reduce((sum, answer) => sum + (answer[figure] ?? 0), 0);
  }

  /** Waits until that many links are open. @throws Error if no more are opened for two minutes */
  async connected(count: number, progress: (text: string) => void): Promise<void> {
    let most = { open: 0, at: Date.now() };
    for (let round = 1; ; round += 1) {
      const open = await this.total('connected');
      if (open >= count) return;
      const text = `${open} of ${count} agents are connected`;
      if (open > most.open) most = { open, at: Date.now() };
      if (Date.now() - most.at > 120_000) throw new Error(`only ${text}`);
      if (round % 40 === 0) progress(text);
      await delay(250);
    }
  }

  /** Waits until that many arrivals of a revision were told. @throws Error after 60 s */
  async arrivals(revision: number, count: number): Promise<Arrival[]> {
    const found: Arrival[] = [];
    const end = Date.now() + 60_000;
    for (;;) {
      const arrived = (await this.ask(() => ({ kind: 'collect' }))).flatMap(({ arrivals }) => arrivals);
      found.push(...arrived.filter((arrival) => arrival.revision === revision));
      if (found.length >= count) return found;
      if (Date.now() > end) throw new Error(`${found.length} of ${count} heard of ${revision}`);
      await delay(100);
    }
  }

  /** Bytes that they read so far, from the network above all. */
  bytesRead(): number {
    return this.#children.reduce((sum, { pid }) => {
      const text = readFileSync(`/proc/${pid}/io`, 'utf8');
      return sum + Number(/^rchar: (\d+)$/m.exec(text)?.[1] ?? 0);
    }, 0);
  }

  /** Processor time that they took so far, seconds. */
  cpuSeconds(): number {
    return this.#children.reduce((sum, { pid }) => sum + sampleProcess(pid ?? 0).cpuSeconds, 0);
  }

  async stop(): Promise<void> {
    const running = this.#children.filter((child) => child.exitCode === null && child.signalCode === null);
    const ended = running.map((child) => once(child, 'exit'));
    for (const child of running) child.kill('SIGKILL');
    await Promise.all(ended);
  }
}

/** @throws Error when the process ends instead */
async function answerOf(child: ChildProcess, request: WorkerRequest): Promise<WorkerAnswer> {
  const settled = new AbortController();
  const { signal } = settled;
  const answered = once(child, 'message', { signal }).then(([answer]) => answer as WorkerAnswer);
  const ended = once(child, 'exit', { signal }).then(([code]) => {
    throw new Error(`a worker ended with code ${code}`);
  });
  // Whichever would come second is called off.
  for (const other of [answered, ended]) other.catch(() => undefined);
  child.send(request);
  try {
    return await Promise.race([answered, ended]);
  } finally {
    settled.abort();
  }
}
