import { getHeapStatistics, setFlagsFromString } from 'node:v8';

/** Garbage that the heap can always collect between two full collections, in bytes. Less makes a busy controller slow. */
const roomBytes = 100e6;
const leastPercent = 25;

/** By how many percent a heap of this size can grow between two full collections; 0: as V8 decides. */
export function heapGrowth(usedBytes: number): number {
  if (usedBytes < roomBytes) return 0;
  return Math.max(leastPercent, Math.round((roomBytes / usedBytes) * 4) * 25);
}

/** Changes settings of the whole process, which matter with thousands of nodes. */
export function saveMemory(): void {
  // Each TLS connection keeps a few bytes from the pool, and with them a whole block of 8 KiB or more.
  Buffer.poolSize = 1024;
  // With enough free memory, V8 would let a heap grow to four times its live size.
  let percent = 0;
  setInterval(() => {
    const wanted = heapGrowth(getHeapStatistics().used_heap_size);
    if (wanted !== percent) setFlagsFromString(`--heap-growing-percent=${wanted}`);
    percent = wanted;
  }, 1000).unref();
}
