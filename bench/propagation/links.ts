import { fileURLToPath } from 'node:url';
import {
  canonicalJson,
  createLogger,
  type Manifest,
  type NodeReport,
  serviceHash,
  version,
} from '@shoal/common';
import type { NodeIdentity } from '../../packages/agent/src/trust/enroll/stored-identity.js';
import { enrollNodes } from '../shared/enroll-nodes.js';
import { hostState, type SamplingLink, sendSamples, statusesOf } from './host.js';
import { type Arrival, usesPerToken } from './messages.js';
import { enqueue } from './work-queue.js';

const agent = fileURLToPath(new URL('../../../packages/agent/dist', import.meta.url));
const { ControllerLink: Link } = (await import(
  `${agent}/cluster/link/link.js`
)) as typeof import('../../packages/agent/src/cluster/link/link.js');

const logger = createLogger({ name: 'link', level: 'silent' });

/** Nodes of one worker: the agents' own links, with certificates of their own, and no host behind them. */
export class Links {
  readonly #controller: string;
  readonly #arrivals: Arrival[] = [];
  readonly #connected = new Set<string>();
  readonly #links: SamplingLink[] = [];
  /** Size of the first manifest that arrived; 0: none did. */
  manifestBytes = 0;
  /** Samples of metrics that the controller has stored. */
  samplesConfirmed = 0;

  constructor(controller: string) {
    this.#controller = controller;
  }

  /** Enrolls the nodes and starts their links. */
  async open(tokens: readonly string[], nodes: readonly string[]): Promise<void> {
    for (const [index, token] of tokens.entries()) {
      const share = nodes.slice(index * usesPerToken, (index + 1) * usesPerToken);
      for await (const identity of enrollNodes(this.#controller, token, share)) {
        const sampling = this.#link(identity);
        this.#links.push(sampling);
        sampling.link.start();
      }
    }
  }

  /** How many links are open. */
  get connected(): number {
    return this.#connected.size;
  }

  /** All nodes send metrics from now on. */
  sendSamples(): Promise<void> {
    return sendSamples(this.#links, () => {
      this.samplesConfirmed += 1;
    });
  }

  /** What arrived since the last call. */
  collect(): Arrival[] {
    return this.#arrivals.splice(0);
  }

  /** Runs what it is offered as soon as the link has verified it. */
  #link(identity: NodeIdentity): SamplingLink {
    const { node } = identity;
    let running: { readonly manifest: Manifest; readonly hash: string } | undefined;
    let report: NodeReport = { full: true, state: 'IDLE', services: [], attempt: 0 };
    let minIntervalMs = 0;
    const nothing = (): void => undefined;
    const link = new Link({
      controller: {
        address: this.#controller,
        claim: undefined,
        choose: () => new Promise<void>(enqueue),
        check: () => undefined,
        search: nothing,
        confirm: nothing,
      },
      logger,
      identity: () => identity,
      hello: () => ({
        agentVersion: version,
        instanceId: node,
        facts: {},
        site: 'default',
        gossipAddress: `${addressOf(node)}:9896`,
      }),
      report: () => ({ ...report, host: hostState() }),
      handlers: { answers: () => ({}), check: () => ({}), members: () => ({ membersJson: '[]' }) },
      converger: {
        offer: (manifest, hash, { attempt = 0 }) => {
          const { revision } = manifest;
          this.manifestBytes ||= Buffer.byteLength(canonicalJson(manifest));
          running = { manifest, hash };
          this.#arrivals.push({ name: node, revision, at: now() });
          report = {
            ...report,
            runningHash: hash,
            runningRevision: revision,
            attempt,
            services: statusesOf(manifest),
            changes: {
              services: manifest.services.map((one) => ({
                service: one.name,
                runningHash: serviceHash(one),
                state: 'IDLE',
              })),
            },
          };
          link.reportChanged();
        },
        supply: () => {},
        held: (hash) => (running?.hash === hash ? running.manifest : undefined),
        drain: async () => undefined,
      },
      minSampleInterval: (ms) => {
        minIntervalMs = ms;
      },
      leased: nothing,
      gossipKeys: nothing,
      seeds: nothing,
      removed: nothing,
      copied: nothing,
      connected: (connected) => {
        if (connected) this.#connected.add(node);
        else this.#connected.delete(node);
      },
    });
    return { link, minIntervalMs: () => minIntervalMs };
  }
}

/** A loopback address for `node-WORKER-INDEX`. */
function addressOf(node: string): string {
  const [worker = 0, index = 0] = node.split('-').slice(1).map(Number);
  return `127.${200 + worker}.${Math.floor(index / 250)}.${(index % 250) + 1}`;
}

/** ms since the epoch, with fractions. */
export function now(): number {
  return performance.timeOrigin + performance.now();
}
