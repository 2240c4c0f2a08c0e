import { join } from 'node:path';
import type { DirectoryLab, Operations, Subject } from './directory-lab.js';

const writer = join(import.meta.dirname, '../../../../lab/subjects/directory/directory-files-writer.py');
const name = 'folders';
const unit = `files-${name}.service`;

/** The path of the shared folder `uploads`. */
export const uploads = '/srv/uploads';

/** A line of `files-folders status --json`. */
export interface FolderStatus {
  readonly folder: string;
  readonly state: string;
  readonly files: number | null;
  readonly missingBytes: number | null;
  readonly problem: string | null;
}

interface Write {
  readonly name: string;
  readonly isConfirmed: boolean;
  /** Seconds on the clock that all hosts share. */
  readonly at: number;
}

/** The blueprint `files` with a shared and a versioned folder. Its clients run on the nodes. */
export interface FilesSubject extends Subject {
  /** `pages`: the content of the folder /srv/pages. `params`: more lines of parameters. */
  spec(nodes: readonly string[], changes?: { pages?: string; params?: string }): ReturnType<Subject['spec']>;
  /** A table of the service's command. */
  table<Row>(node: string, ...args: string[]): Promise<Row[]>;
}

/** See `FilesSubject`. */
export function filesSubject({ cluster }: DirectoryLab): FilesSubject {
  const { lab } = cluster;
  let loads = 0;

  async function table<Row>(node: string, ...args: string[]): Promise<Row[]> {
    const { stdout, stderr } = await lab
      .host(node)
      .exec([`files-${name}`, ...args, '--json'], { check: false });
    if (stdout === '') throw new Error(stderr);
    return JSON.parse(stdout) as Row[];
  }

  async function settled(nodes: readonly string[]): Promise<void> {
    const script = `cd ${uploads} && find . -path './.st*' -prune -o -type f -print0 | sort -z | xargs -0r md5sum | md5sum`;
    const isSame = async (): Promise<boolean> => {
      const sums = await Promise.all(nodes.map(async (node) => (await lab.host(node).exec(script)).stdout));
      return new Set(sums).size === 1;
    };
    await lab.waitFor(isSame, {
      what: `the same files on ${nodes.join(', ')}`,
      timeoutMs: 120_000,
      intervalMs: 500,
    });
  }

  async function loadDuring(work: () => Promise<unknown>, survivors: readonly string[]): Promise<Operations> {
    const stop = `/run/stop-files-${++loads}`;
    const hosts = cluster.nodes.filter((host) => host.running && host.name !== 'app');
    const outputs = new Map(hosts.map((host) => [host.name, '']));
    const writesOf = (node: string): Write[] =>
      (outputs.get(node) ?? '')
        .split('\n')
        .slice(0, -1)
        .filter((line) => line.startsWith('{'))
        .map((line) => JSON.parse(line) as Write);
    const writers = hosts.map(async (host) => {
      await host.copyIn(writer, '/run/files-writer.py');
      await host.exec(['python3', '/run/files-writer.py', uploads, `${host.name}-${loads}`, unit, stop], {
        check: false,
        timeoutMs: 1_200_000,
        onOutput: (chunk) => outputs.set(host.name, outputs.get(host.name) + chunk),
      });
    });
    const writesAgain = async (): Promise<void> => {
      const count = (): number => survivors.flatMap(writesOf).filter(({ isConfirmed }) => isConfirmed).length;
      const before = count();
      await lab.waitFor(() => count() > before + 10, { what: 'writes to the folder', timeoutMs: 60_000 });
    };
    try {
      await writesAgain();
      await work();
      await writesAgain();
    } finally {
      await Promise.all(hosts.filter((host) => host.running).map((host) => host.exec(['touch', stop])));
      await Promise.all(writers);
    }
    await settled(survivors);
    const present = new Set((await lab.host(survivors[0] ?? '').exec(['ls', uploads])).stdout.split('\n'));
    const writes = [...outputs.keys()].flatMap(writesOf);
    const confirmed = writes.filter(({ isConfirmed }) => isConfirmed).sort((one, other) => one.at - other.at);
    return {
      confirmed: confirmed.length,
      failed: writes.length - confirmed.length,
      retried: 0,
      lost: confirmed.filter((write) => !present.has(write.name)).length,
      longestGap: Math.max(...confirmed.map(({ at }, index) => at - (confirmed[index - 1]?.at ?? at))),
    };
  }

  return {
    name,
    table,
    settled,
    loadDuring,
    spec: (nodes, { pages = 'files: { index.html: first }', params = '' } = {}) => ({
      secrets: [],
      certificates: [`${name}: { hosts: [files.internal] }`],
      services: `${name}:
  blueprint: files
  nodes: [${nodes.join(', ')}]
  params:
    certificate: { certificate: ${name} }
    backupDirectory: /mnt/backups
    folders:
      uploads: { path: ${uploads}, shared: true, owner: www-data }
      pages: { path: /srv/pages, group: www-data, ${pages} }
    ${params}`,
    }),
    async silence(nodes) {
      const host = lab.host(nodes.at(-1) ?? '');
      const pid = await host.mainPid(unit);
      await host.freeze(pid);
      return { node: host.name, resume: () => host.thaw(pid) };
    },
  };
}
