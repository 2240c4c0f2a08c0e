import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { get } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { type RunningAgent, startAgent } from '@shoal/agent';
import { gossipKeyFingerprint, type MemberView } from '@shoal/common';
import type { Test } from 'tap';

/** Agents in this process, each with its own loopback address. */
export class Agents {
  readonly #running = new Map<string, RunningAgent>();
  readonly #directory: string;
  readonly #network: string;
  readonly #controller: string;

  constructor(t: Test, options: { directory: string; network: string; controller: string }) {
    this.#directory = options.directory;
    this.#network = options.network;
    this.#controller = options.controller;
    t.teardown(() => Promise.all([...this.#running.values()].map((agent) => agent.stop())));
  }

  /** Starts the agent of this number, with a token the first time. */
  async start(number: number, token?: string): Promise<void> {
    const name = `n${number}`;
    const host = `${this.#network}.1${number}`;
    const agent = await startAgent({
      env: {},
      flags: {
        'node.name': name,
        dataDir: join(this.#directory, name),
        'cluster.controller': this.#controller,
        ...(token === undefined ? {} : { 'cluster.token': token }),
        'gossip.listen': `${host}:9896`,
        'metrics.listen': `${host}:9899`,
        supervisor: 'process',
        'log.level': 'silent',
      },
    });
    this.#running.set(name, agent);
  }

  async stop(name: string): Promise<void> {
    await this.#running.get(name)?.stop();
    this.#running.delete(name);
  }

  /** The gossip as a node sees it, also without the controller. */
  async members(name: string): Promise<MemberView[]> {
    const socketPath = join(this.#directory, name, 'agent.sock');
    const [answer] = await once(get({ socketPath, path: '/members', agent: false }), 'response');
    return ((await json(answer)) as { members: MemberView[] }).members;
  }

  /** Fingerprints of the keys on a node's disk, the primary one first. */
  async stored(name: string): Promise<string[]> {
    return (await this.secrets(name)).map((key) => gossipKeyFingerprint(Buffer.from(key, 'base64')));
  }

  async secrets(name: string): Promise<string[]> {
    const text = await readFile(join(this.#directory, name, 'identity.json'), 'utf8');
    return (JSON.parse(text) as { gossipKeys: string[] }).gossipKeys;
  }

  /** Number of packets and streams that a node's gossip has refused since its start. */
  async refused(name: string): Promise<number> {
    const text = await (await fetch(`http://${this.#network}.1${name.slice(1)}:9899/metrics`)).text();
    const lines = text.split('\n').filter((line) => /^\w*gossip_(packets|streams)_refused_total /.test(line));
    if (lines.length !== 2) throw new Error(`no figures of ${name}`);
    return lines.map((line) => Number(line.split(' ')[1])).reduce((sum, value) => sum + value);
  }
}
