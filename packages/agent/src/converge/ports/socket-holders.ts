import { readdirSync, readlinkSync } from 'node:fs';
import { readFile, readlink } from 'node:fs/promises';
import { basename } from 'node:path';
import { setImmediate as pause } from 'node:timers/promises';
import { tryRead } from '../../host/try-read.js';

/** Open files that are looked at between two pauses. */
const filesPerTurn = 500;

/**
 * Ids of processes that have one of these sockets open, lowest first. Only root can see those of other users.
 * It reads synchronously: on a busy host, waiting for another thread for each open file takes many seconds.
 */
export async function* holdersOf(inodes: ReadonlySet<string>): AsyncGenerator<number> {
  const targets = new Set([...inodes].map((inode) => `socket:[${inode}]`));
  const processes = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
  let seen = 0;
  for (const pid of processes.map(Number).sort((a, b) => a - b)) {
    for (const file of tryRead(() => readdirSync(`/proc/${pid}/fd`)) ?? []) {
      if (++seen % filesPerTurn === 0) await pause();
      if (!targets.has(tryRead(() => readlinkSync(`/proc/${pid}/fd/${file}`)) ?? '')) continue;
      yield pid;
      break;
    }
  }
}

/**
 * Name of a process for people. Uses its program's name if the process is named after a thread, as Node.js 24
 * and later are (`MainThread`, `node-MainThread`).
 */
export async function nameOfProcess(pid: number): Promise<string> {
  const name = (await readFile(`/proc/${pid}/comm`, 'utf8').catch(() => '')).trim();
  if (name !== '' && !name.endsWith('MainThread')) return name;
  const program = await readlink(`/proc/${pid}/exe`).catch(() => '');
  return basename(program.replace(/ \(deleted\)$/, '')) || name || 'a process';
}
