import { mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { SerialQueue, writeFileAtomic } from '@shoal/common';

/** A load balancer on this host that admits consumers. */
export interface KeyReader {
  /** The file that its consumers.lua reads. */
  readonly path: string;
  /** Where it shows the first line of what it has read. Undefined: it doesn't run with that rule yet. */
  readonly statusUrl: string | undefined;
}

/** It looks at the file twice a second. */
const readMs = 3000;

/** Keeps the load balancers' files with the hashes of API keys. They outlast the agent, so it has no copy of its own. */
export class KeyFiles {
  readonly #readers: () => readonly KeyReader[];
  readonly #queue = new SerialQueue();
  /** By path. */
  readonly #written = new Map<string, string>();
  #text: string | undefined;

  constructor(readers: () => readonly KeyReader[]) {
    this.#readers = readers;
  }

  /** Takes the controller's list. Rejects unless each running load balancer has read it. */
  async receive(text: string): Promise<void> {
    this.#text = text;
    await this.write();
    const digest = text.slice(0, text.indexOf('\n'));
    const signal = AbortSignal.timeout(readMs);
    for (const { statusUrl } of this.#readers()) {
      while (statusUrl !== undefined && !(await shows(statusUrl, digest, signal))) {
        if (signal.aborted) throw new Error("its load balancer hasn't read the keys");
        await pause(100);
      }
    }
  }

  /** Call this when there may be another load balancer. */
  write(): Promise<void> {
    return this.#queue.run(async () => {
      const text = this.#text;
      if (text === undefined) return;
      const paths = new Set(this.#readers().map(({ path }) => path));
      for (const path of this.#written.keys()) if (!paths.has(path)) this.#written.delete(path);
      for (const path of paths) {
        if (this.#written.get(path) === text) continue;
        await mkdir(dirname(path), { recursive: true, mode: 0o755 });
        await writeFileAtomic(path, text, { mode: 0o644 });
        this.#written.set(path, text);
      }
    });
  }
}

/** One that isn't running admits nobody, and reads the file when it starts. */
function shows(url: string, digest: string, signal: AbortSignal): Promise<boolean> {
  return fetch(url, { signal }).then(
    async (response) => (await response.text()) === digest,
    (error: Error) => (error.cause as NodeJS.ErrnoException | undefined)?.code === 'ECONNREFUSED',
  );
}
