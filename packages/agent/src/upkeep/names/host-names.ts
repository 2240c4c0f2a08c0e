import {
  type HostNames__Output,
  type Logger,
  type MemberView,
  messageOf,
  parseAddress,
  readIfExists,
  SerialQueue,
} from '@shoal/common';
import { editHosts } from '../../converge/steps/edit-hosts.js';
import { dataFile } from '../../host/data-files.js';
import { isLost, removeMirrored, writeMirrored } from '../../host/mirrored-file.js';
import { hasSuccessor } from '../../membership/pool.js';
import { withHostsBlock } from './hosts-block.js';

/** What the names need. */
export interface HostNamesOptions {
  readonly dataDir: string;
  readonly logger: Logger;
  /** Default: /etc/hosts. */
  readonly path?: string;
  members(): readonly MemberView[];
  problemChanged(): void;
}

/** The digest of a list that differs from all that the controller has. */
const ownDigest = 'changed';
/** How often the file is checked, because other programs rewrite it too, milliseconds. */
const checkMs = 60_000;
/** Changes in the gossip within this time are written together, milliseconds. */
const collectMs = 500;

/**
 * Keeps the block of nodes in /etc/hosts. The controller sends the list; without a link, the gossip updates it.
 * The file isn't touched unless the block is, or was, switched on.
 */
export class HostNames {
  readonly #options: HostNamesOptions;
  readonly #stateFile: string;
  /** Undefined: switched off. */
  #addresses: Map<string, string> | undefined;
  #digest = '';
  /** The content of the state file; undefined: there is none, and no block either. */
  #saved: string | undefined;
  #problem = '';
  #isLinked = false;
  #isStopped = false;
  #check: NodeJS.Timeout | undefined;
  #collect: NodeJS.Timeout | undefined;
  readonly #writing = new SerialQueue();

  constructor(options: HostNamesOptions) {
    this.#options = options;
    this.#stateFile = dataFile(options.dataDir, 'hostNames');
  }

  get isOn(): boolean {
    return this.#addresses !== undefined;
  }

  /** Restores the block of an earlier run, or removes it if this host has left its cluster. */
  async start(isEnrolled: boolean): Promise<void> {
    this.#saved = isLost(this.#stateFile) ? '' : await readIfExists(this.#stateFile);
    if (this.#saved === undefined) return;
    if (!isEnrolled) return this.clear();
    try {
      const { digest, addresses } = parseSavedNames(this.#saved);
      this.#addresses = new Map(addresses);
      this.#digest = digest;
      this.#saved = JSON.stringify({ digest, addresses });
      await this.#update();
    } catch {
      // The block stays as it is until the controller sends the list again.
      this.#digest = ownDigest;
    }
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    clearTimeout(this.#collect);
    clearTimeout(this.#check);
    await this.#writing.idle();
  }

  report(): { readonly hostsDigest: string; readonly hostsProblem: string } {
    return { hostsDigest: this.#digest, hostsProblem: this.#problem };
  }

  /** Takes the controller's list, or changes to it. Resolves when the file is written; never rejects. */
  receive({ digest, base, addresses }: HostNames__Output): Promise<void> {
    if (digest === '') return this.clear();
    const all = new Map([...(base === '' ? [] : (this.#addresses ?? [])), ...Object.entries(addresses)]);
    this.#addresses = new Map([...all].filter(([, address]) => address !== ''));
    this.#digest = base === '' || base === this.#digest ? digest : ownDigest;
    return this.#update();
  }

  /** Removes the block. */
  clear(): Promise<void> {
    this.#addresses = undefined;
    this.#digest = '';
    return this.#update();
  }

  /** The link to the controller was opened or closed. */
  linked(isLinked: boolean): void {
    this.#isLinked = isLinked;
    this.membersChanged();
  }

  membersChanged(): void {
    if (this.#isLinked || !this.isOn || this.#isStopped) return;
    this.#collect ??= setTimeout(() => {
      this.#collect = undefined;
      if (this.#isLinked || !this.#addresses || !followGossip(this.#addresses, this.#options.members()))
        return;
      this.#digest = ownDigest;
      void this.#update();
    }, collectMs).unref();
  }

  async #update(): Promise<void> {
    return this.#writing.run(async () => {
      const problem = await this.#write().then(() => '', messageOf);
      clearTimeout(this.#check);
      if (!this.#isStopped && (this.isOn || problem !== ''))
        this.#check = setTimeout(() => void this.#update(), checkMs).unref();
      if (problem === this.#problem) return;
      this.#problem = problem;
      if (problem !== '')
        this.#options.logger.warn({ reason: problem }, 'updating /etc/hosts failed; retrying');
      this.#options.problemChanged();
    });
  }

  /** The state file is written first and deleted last, so that no crash leaves a forgotten block. */
  async #write(): Promise<void> {
    const addresses = this.#addresses;
    if (addresses !== undefined) {
      const content = { digest: this.#digest, addresses: [...addresses] };
      const state = JSON.stringify(content);
      if (state !== this.#saved) await writeMirrored(this.#stateFile, content);
      this.#saved = state;
    }
    if (this.#saved === undefined) return;
    await editHosts((text) => withHostsBlock(text, addresses), this.#options.path);
    if (addresses !== undefined) return;
    await removeMirrored(this.#stateFile);
    this.#saved = undefined;
  }
}

/** The content of the state file. Throws if it isn't JSON. */
export function parseSavedNames(text: string): { digest: string; addresses: [string, string][] } {
  return JSON.parse(text);
}

/** Updates `addresses`, and returns whether they changed. A node that is only offline keeps its name. */
function followGossip(addresses: Map<string, string>, members: readonly MemberView[]): boolean {
  let isChanged = false;
  const known = new Set(addresses.keys());
  for (const member of members.filter(({ tags }) => tags['role'] === 'agent')) {
    const { name, state, tags } = member;
    const { host } = parseAddress(member.address);
    // If the list has both names, the controller kept the former one because services use it.
    const isRenamed = hasSuccessor(member, members) && !known.has(tags['next'] ?? '');
    if (tags['removed'] !== undefined || isRenamed) isChanged = addresses.delete(name) || isChanged;
    else if (state === 'alive' && tags['next'] === undefined && addresses.get(name) !== host) {
      addresses.set(name, host);
      isChanged = true;
    }
  }
  return isChanged;
}
