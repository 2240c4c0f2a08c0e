import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onExit } from './on-exit.js';

/** A folder that every user of the lab's hosts can write to. It is deleted when the process ends. */
export function sharedBackups(): string {
  const backups = mkdtempSync(join(tmpdir(), 'shoal-backups-'));
  onExit(() => rmSync(backups, { recursive: true, force: true, maxRetries: 5 }));
  chmodSync(backups, 0o777);
  return backups;
}
