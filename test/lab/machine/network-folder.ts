import { spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, rmdirSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onExit } from './on-exit.js';
import { sharedBackups } from './shared-backups.js';
import { waitFor } from './wait-for.js';

/** A folder whose server can stop answering, as that of an NFS mount can. */
export interface NetworkFolder {
  /** For the lab's option `shared`. */
  readonly path: string;
  hang(): void;
  resume(): void;
}

/** Serves a new folder with bindfs, until the process ends. */
export async function networkFolder(): Promise<NetworkFolder> {
  const path = mkdtempSync(join(tmpdir(), 'shoal-network-'));
  const flags = ['-f', '-o', 'allow_other,subtype=bindfs', sharedBackups(), path];
  const server = spawn('setpriv', ['--pdeathsig=KILL', 'bindfs', ...flags], { stdio: 'ignore' });
  server.unref();
  onExit(() => {
    server.kill('SIGKILL');
    spawnSync('umount', ['--lazy', '--no-canonicalize', path]);
    rmdirSync(path);
  });
  await waitFor(() => statSync(path).dev !== statSync(tmpdir()).dev, { what: 'bindfs to mount' });
  return { path, hang: () => server.kill('SIGSTOP'), resume: () => server.kill('SIGCONT') };
}
