import { join } from 'node:path';
import { run, runSync } from './command.js';

const bytes = 4 * 2 ** 30;

/** A host's second disk: ext4 on a loop device, in memory. Its methods run on this machine. */
export class Volume {
  /** Where this machine has mounted it. */
  readonly path: string;
  readonly #backing: string;

  /** `directory`: the host's own, on this machine. */
  constructor(directory: string) {
    this.path = join(directory, 'volume');
    this.#backing = join(directory, 'volume-image');
  }

  async create(): Promise<void> {
    const image = join(this.#backing, 'image');
    await run(['mount', '--mkdir', '-t', 'tmpfs', '-o', `size=${bytes}`, 'tmpfs', this.#backing]);
    await run(['truncate', '--size', String(bytes), image]);
    await run(['mkfs.ext4', '-q', '-m', '0', image]);
    await run(['mount', '--mkdir', '-o', 'loop,discard', image, this.path]);
  }

  /** Blocks every write. A process that tries one can't even be killed until `resume`. */
  async hang(): Promise<void> {
    await run(['fsfreeze', '--freeze', this.path]);
  }

  /** Does nothing unless it hangs. */
  resume(): void {
    runSync('sh', '-c', 'mountpoint -q "$0" && fsfreeze --unfreeze "$0"', this.path);
  }

  /** Takes away the free space, or (false) gives it back. */
  async fill(isFull: boolean): Promise<void> {
    const filler = join(this.path, 'filler');
    // It keeps what it has got when the space runs out.
    const command = isFull ? ['fallocate', '--length', String(bytes), filler] : ['rm', '-f', filler];
    await run(command, { check: !isFull, timeoutMs: 300_000 });
  }

  /** Never throws. */
  unmount(): void {
    for (const path of [this.path, this.#backing]) runSync('umount', '--lazy', path);
  }
}
