import { createPrivateKey, createPublicKey, randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { isTunnelKey, type NetworkPlan, readIfExists } from '@shoal/common';
import { mustRun } from '../../converge/context/step-handler.js';
import type { RunCommand } from '../../host/command.js';
import { isRedHat } from '../../host/host-facts.js';
import { writeChanged } from '../../host/write-changed.js';
import { tunnelInterface } from '../../membership/own-address.js';
import { isInstalled } from '../../supervise/launch.js';
import { changeUnit } from '../../supervise/systemctl.js';
import { controlFile, networkDirectory, networkFiles, rulesUnit, tunnelFile, tunnelUnit } from './files.js';
import { filterRules } from './rules.js';
import type { NetworkSetup } from './setup.js';

/** What is in force on the host. */
export interface AppliedNetwork extends Pick<NetworkPlan, 'phase' | 'serial'> {
  readonly clusterId: string;
  /** See `neighborKey`. */
  readonly neighbors: readonly string[];
}

const stateFile = `${networkDirectory}/state.json`;
const keyFile = `${networkDirectory}/private.key`;
/** Of 0.4.0. It has the private key. */
const formerTunnelFile = `${networkDirectory}/wireguard.conf`;
const ownerFile = `${networkDirectory}/owner`;
const limit = { timeoutMs: 60_000 };
/** What PKCS #8 has before the 32 bytes of an X25519 key. */
const keyPrefix = Buffer.from('302e020100300506032b656e04220420', 'hex');

/** Both in Base64, as WireGuard writes them. */
export function publicKeyOf(privateKey: string): string {
  const key = Buffer.concat([keyPrefix, Buffer.from(privateKey, 'base64')]);
  const opened = createPublicKey(createPrivateKey({ key, format: 'der', type: 'pkcs8' }));
  return opened.export({ format: 'der', type: 'spki' }).subarray(-32).toString('base64');
}

/** Removes the tunnel, its key and all rules, if the agent with this data directory has set them up. */
export async function removeNetwork(run: RunCommand, dataDir: string): Promise<void> {
  if (!existsSync(controlFile) || (await readIfExists(ownerFile)) !== dataDir) return;
  await mustRun(run, ['sh', controlFile, 'remove'], limit);
}

/** The files, units and rules of this host's network. */
export class NetworkHost {
  /** Empty without a tunnel. */
  publicKey = '';
  readonly #dataDir: string;
  readonly #run: RunCommand;
  readonly #install: (name: string) => Promise<void>;
  /** The files that are known to be in force. */
  #loaded = new Map<string, string>();

  constructor(dataDir: string, run: RunCommand, install: (name: string) => Promise<void>) {
    this.#dataDir = dataDir;
    this.#run = run;
    this.#install = install;
  }

  get implementation(): string {
    if (this.publicKey === '') return '';
    return existsSync(`/sys/class/net/${tunnelInterface}/tun_flags`) ? 'wireguard-go' : 'kernel';
  }

  /** What an earlier run left. Never rejects. */
  async load(): Promise<AppliedNetwork | undefined> {
    try {
      const key = await this.#storedKey();
      this.publicKey = key === undefined ? '' : publicKeyOf(key);
      return JSON.parse((await readIfExists(stateFile)) ?? '') as AppliedNetwork;
    } catch {
      return undefined;
    }
  }

  /** Makes the host match. It also repairs what others have changed. Throws StepError. */
  async apply(setup: NetworkSetup, state: AppliedNetwork): Promise<void> {
    const hasTunnel = setup.phase !== 'off';
    await this.#installPrograms(hasTunnel);
    await mkdir(networkDirectory, { recursive: true, mode: 0o700 });
    const privateKey = hasTunnel ? await this.#privateKey() : undefined;
    const files = networkFiles(setup, privateKey);
    const isWritten = await writeChanged(
      [[ownerFile, this.#dataDir], [stateFile, JSON.stringify(state)], ...files],
      isPrivate,
    );
    if (this.#loaded.size === 0 && !isWritten) this.#loaded = files;
    const isChanged = (path: string): boolean => this.#loaded.get(path) !== files.get(path);
    const isSame = ![...files.keys()].some(isChanged);
    if (!isSame || !(await this.#holds(setup))) {
      const needsAll = isSame || isChanged(controlFile);
      this.#loaded = new Map();
      await this.#load(hasTunnel, needsAll);
      this.#loaded = files;
    }
    this.publicKey = privateKey === undefined ? '' : publicKeyOf(privateKey);
  }

  async remove(): Promise<void> {
    this.#loaded = new Map();
    await removeNetwork(this.#run, this.#dataDir);
    this.publicKey = '';
  }

  /** The keys of the peers with a handshake in the last three minutes. WireGuard repeats it after two. */
  async greeted(): Promise<ReadonlySet<string>> {
    const chunks: Buffer[] = [];
    const onOutput = (chunk: Buffer): void => void chunks.push(chunk);
    await this.#run(['wg', 'show', tunnelInterface, 'latest-handshakes'], { ...limit, onOutput });
    const rows = `${Buffer.concat(chunks)}`.split('\n').map((line) => line.split('\t'));
    return new Set(rows.flatMap(([key = '', at]) => (Date.now() / 1000 - Number(at) < 180 ? key : [])));
  }

  async #holds(setup: NetworkSetup): Promise<boolean> {
    return (await this.#run(['sh', controlFile, 'check', filterRules(setup).digest], limit)).code === 0;
  }

  /** Replacing the routing rules interrupts the traffic for a moment, so a change of the peers leaves them alone. */
  async #load(hasTunnel: boolean, needsAll: boolean): Promise<void> {
    const control = (step: string) => mustRun(this.#run, ['sh', controlFile, step], limit);
    const systemctl = (...words: string[]) => mustRun(this.#run, ['systemctl', ...words], limit);
    if (needsAll) {
      await systemctl('enable', rulesUnit, ...(hasTunnel ? [tunnelUnit] : []));
      await changeUnit(this.#run, 'start', rulesUnit);
    }
    await control('filter');
    if (hasTunnel) {
      await changeUnit(this.#run, 'start', tunnelUnit);
      await control('connect');
    }
    await control(needsAll ? 'route' : 'peers');
    await control(hasTunnel ? 'loosen' : 'restore');
    await rm(formerTunnelFile, { force: true });
    if (hasTunnel || !existsSync(keyFile)) return;
    await systemctl('disable', '--now', tunnelUnit);
    for (const path of [dirname(tunnelFile), keyFile]) await rm(path, { force: true, recursive: true });
  }

  async #installPrograms(hasTunnel: boolean): Promise<void> {
    const programs = {
      nft: 'nftables',
      ip: isRedHat() ? 'iproute' : 'iproute2',
      ...(hasTunnel && { wg: 'wireguard-tools' }),
    };
    for (const [program, name] of Object.entries(programs))
      if (!isInstalled(program)) await this.#install(name);
    if (!hasTunnel || isInstalled('wireguard-go') || existsSync(`/sys/class/net/${tunnelInterface}`)) return;
    const { code } = await this.#run(['ip', 'link', 'add', tunnelInterface, 'type', 'wireguard'], limit);
    if (code === 0) await mustRun(this.#run, ['ip', 'link', 'delete', tunnelInterface], limit);
    else await this.#install('wireguard-go');
  }

  async #storedKey(): Promise<string | undefined> {
    const key = (await readIfExists(keyFile))?.trim() ?? '';
    return isTunnelKey(key) ? key : undefined;
  }

  async #privateKey(): Promise<string> {
    const key = (await this.#storedKey()) ?? randomBytes(32).toString('base64');
    await writeChanged([[keyFile, `${key}\n`]], isPrivate);
    return key;
  }
}

function isPrivate(path: string): boolean {
  return path === tunnelFile || path.startsWith(networkDirectory);
}
