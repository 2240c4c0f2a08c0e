import { readFileSync } from 'node:fs';

/** Addresses in this process. */
export interface AddressRange {
  readonly start: bigint;
  readonly bytes: bigint;
}

/** The part of `node:ffi` that is used here. Node has it from version 26 on. */
interface Ffi {
  dlopen(
    path: null,
    signatures: Record<string, { arguments: string[]; return: string }>,
  ): {
    lib: { close(): void };
    functions: { madvise(start: bigint, bytes: bigint, advice: number): number };
  };
}

/** MADV_DONTNEED of madvise(2). */
const notNeeded = 4;

/**
 * The ranges in the text of /proc/PID/smaps that are exactly what `program` contains on disk. Being read-only
 * isn't enough: the loader writes addresses into some ranges before it protects them. Written pages are
 * anonymous or swapped out, and dropping them would crash the process.
 */
export function unchangedRanges(smaps: string, program: string): AddressRange[] {
  return smaps.split(/^(?=[0-9a-f]+-)/m).flatMap((mapping) => {
    const [, from, to, path] = /^([0-9a-f]+)-([0-9a-f]+) r-.p \S+ \S+ \S+ +(.+)/.exec(mapping) ?? [];
    if (path !== program || !/^Anonymous: +0 kB$/m.test(mapping) || !/^Swap: +0 kB$/m.test(mapping))
      return [];
    const start = BigInt(`0x${from}`);
    return [{ start, bytes: BigInt(`0x${to}`) - start }];
  });
}

/**
 * Hands the pages of the `node` program back to the kernel's file cache. Those that are still needed return
 * when they are used; most were only needed for the start (docs/internals/decisions/0007-agent-footprint.md).
 * @returns whether this Node and this host can do that
 */
export function releaseProgramPages(): boolean {
  try {
    const ffi = process.getBuiltinModule('node:ffi') as Ffi | undefined;
    if (ffi === undefined) return false;
    const ranges = unchangedRanges(readFileSync('/proc/self/smaps', 'utf8'), process.execPath);
    const { lib, functions } = ffi.dlopen(null, {
      madvise: { arguments: ['pointer', 'uint64', 'int32'], return: 'int32' },
    });
    const results = ranges.map(({ start, bytes }) => functions.madvise(start, bytes, notNeeded));
    lib.close();
    return results.includes(0);
  } catch {
    // A security policy may forbid it. The agent is then larger, and works the same.
    return false;
  }
}
