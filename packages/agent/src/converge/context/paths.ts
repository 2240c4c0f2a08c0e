import { join } from 'node:path';
import type { SupervisorKind } from '../../host/config.js';
import { dataFile } from '../../host/data-files.js';
import type { PathGuard } from '../files/safe-path.js';

/** Where the converger keeps its own files, below the agent's data directory. */
export interface ConvergePaths {
  readonly state: string;
  /** The journal and backups of the revision that is being applied. */
  readonly attempt: string;
  /** The same for the changes of single services, and for parts that name theirs. Version 0.3 looks here too, if an upgrade returns to it. */
  readonly workers: string;
  /** The last attempt whose rollback failed in part, or that lost files kept from resuming; kept for people. */
  readonly unfinished: string;
  /** Staged copies of dry runs, for files whose directory doesn't exist yet. */
  readonly dryRun: string;
  /** Downloads of images, and podman's temporary files. */
  readonly images: string;
  /** What is fetched before the node's turn. */
  readonly ahead: string;
  /** Files that a drill has restored. */
  readonly restored: string;
  /** Process ids and output of child processes. */
  readonly run: string;
  /** Detected drift, and since when. */
  readonly drift: string;
  /** The files of the controller's certificates. SELinux lets services read /etc/ssl, but not the data directory. */
  readonly certificates: string;
  /** The runs of tasks, until the controller has them. */
  readonly taskRuns: string;
  /** A service's own directory: `{{ service.directory }}`. */
  service(name: string): string;
  /** Paths that the steps of a service must not touch. */
  guard(service: string): PathGuard;
}

export function convergePaths(dataDir: string, supervisor: SupervisorKind = 'process'): ConvergePaths {
  const certificates = supervisor === 'systemd' ? '/etc/ssl/shoal' : join(dataDir, 'certificates');
  const own = join(dataDir, 'converge');
  const service = (name: string): string => join(dataDir, 'services', name);
  return {
    state: dataFile(dataDir, 'state'),
    attempt: join(own, 'attempt'),
    workers: join(own, 'side-attempts'),
    unfinished: join(own, 'unfinished'),
    dryRun: join(own, 'dry-run'),
    images: join(own, 'images'),
    ahead: join(own, 'ahead'),
    restored: join(own, 'restored'),
    run: join(dataDir, 'run'),
    drift: dataFile(dataDir, 'drift'),
    certificates,
    taskRuns: join(dataDir, 'task-runs'),
    service,
    guard: (name) => ({ dataDir, own: service(name), shared: certificates }),
  };
}
