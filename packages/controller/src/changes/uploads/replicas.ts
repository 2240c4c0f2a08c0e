import { messageOf } from '@shoal/common';
import type { Peers } from '../../base/peers/peers.js';
import type { Member } from '../../base/roster/roster.js';
import type { StoredFile, UploadFiles } from './upload-files.js';

const methods = ['list', 'read', 'write', 'commit', 'verify', 'remove'] as const;
/** Enough to verify the largest upload on a slow disk. */
const timeoutMs = 120_000;

type Replica = Pick<UploadFiles, (typeof methods)[number]>;

/** What a reachable controller has. */
export interface Inventory {
  readonly name: string;
  readonly replica: Replica;
  readonly files: ReadonlyMap<string, StoredFile>;
}

interface OtherControllers {
  readonly peers: Pick<Peers, 'handle' | 'call'>;
  readonly list: () => readonly Pick<Member, 'name' | 'alive'>[];
}

/** The uploads on all controllers. It lives as long as the process, because followers answer the leader. */
export class UploadReplicas {
  readonly local: UploadFiles;
  readonly #others: OtherControllers | undefined;

  constructor(local: UploadFiles, others: OtherControllers | undefined) {
    this.local = local;
    this.#others = others;
    for (const method of methods)
      others?.peers.handle<never, unknown>(`uploads.${method}`, (input) => local[method](input));
  }

  /** This controller's first. */
  async inventories(): Promise<Inventory[]> {
    const take = async (name: string, replica: Replica): Promise<Inventory> => {
      const files = new Map((await replica.list()).map((one) => [one.file, one]));
      return { name, replica, files };
    };
    const remote = this.#remote().map(([name, replica]) => take(name, replica).catch(() => []));
    return (await Promise.all([take('the leader', this.local), ...remote])).flat();
  }

  /** Like `UploadFiles.read`, from any controller: a new leader may not have its own copy yet. */
  async read(sha256: string, offset: number): ReturnType<Replica['read']> {
    let part = await this.local.read({ sha256, offset });
    for (const [, replica] of this.#remote())
      part ??= await replica.read({ sha256, offset }).catch(() => null);
    return part;
  }

  /** Copies files to the controllers that lack them. Returns what failed, in words. */
  async replicate(checksums: Iterable<string>, signal: AbortSignal): Promise<string[]> {
    const all = await this.inventories();
    const problems = (this.#others?.list() ?? [])
      .filter(({ name }) => !all.some((one) => one.name === name))
      .map(({ name }) => `${name} can't be reached`);
    for (const sha256 of checksums) {
      const source = all.find(({ files }) => files.has(sha256));
      const file = source?.files.get(sha256);
      if (source === undefined || file === undefined || signal.aborted) continue;
      const copies = all
        .filter(({ files }) => !files.has(sha256))
        .map(({ name, replica }) =>
          copy(file, source.replica, replica, signal).catch((thrown: unknown) => {
            problems.push(`${name}: ${messageOf(thrown)}`);
          }),
        );
      await Promise.all(copies);
    }
    return problems;
  }

  #remote(): [string, Replica][] {
    const others = this.#others;
    if (others === undefined) return [];
    return others
      .list()
      .filter(({ alive }) => alive)
      .map(({ name }) => {
        const calls = methods.map((method) => [
          method,
          (input: unknown = null) => others.peers.call(name, `uploads.${method}`, input, { timeoutMs }),
        ]);
        return [name, Object.fromEntries(calls)];
      });
  }
}

async function copy(
  { file: sha256, bytes }: StoredFile,
  from: Replica,
  to: Replica,
  signal: AbortSignal,
): Promise<void> {
  const transfer = { sha256, bytes, sender: 'leader' };
  for (let offset = 0; offset < bytes;) {
    signal.throwIfAborted();
    const part = await from.read({ sha256, offset });
    if (!part?.data) break;
    offset = await to.write({ ...transfer, offset, data: part.data });
  }
  await to.commit(transfer).catch(async (thrown: unknown) => {
    // Another copy may have finished first.
    if (await to.verify(sha256)) return;
    await from.verify(sha256);
    throw thrown;
  });
}
