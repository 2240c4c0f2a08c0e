import { createNotice, type Notice, parseAddress, ShoalError } from '@shoal/common';
import type { Session } from './session.js';

/** Time limit for the connected agent to answer, ms. */
const answerMs = 3000;
/** A refused host tries again at least this often, ms. Otherwise it is gone. */
const keptMs = 120_000;
/**
 * A disconnected agent keeps its place for this time against a host that was refused before, ms: it may only
 * be restarting.
 */
const reservedMs = 300_000;

/** An agent process that is connected. */
export interface LinkedAgent {
  /** Changes with each start of the agent. */
  readonly instanceId: string;
  readonly hostname: string;
  /** Source address of its connection, host:port. */
  readonly peer: string;
}

interface Refused {
  readonly instanceId: string;
  readonly message: string;
  readonly at: number;
}

/** What to do on the copied host. */
const cloneHint =
  'On the copied host, run: systemctl stop shoal-agent && shoal agent reset. Then it can join as a node of its own';

/**
 * Detects two hosts with the same identity, for example after cloning a machine, and distinguishes them from
 * one host whose agent reconnects.
 */
export class CloneDetector {
  readonly #monotonic: () => number;
  readonly #linked = new WeakMap<Session, LinkedAgent>();
  readonly #refused = new Map<string, Refused>();

  /** `monotonic`: a clock in ms that is never set. */
  constructor(monotonic: () => number) {
    this.#monotonic = monotonic;
  }

  /** Records which agent a session belongs to. */
  linked(session: Session, agent: LinkedAgent): void {
    this.#linked.set(session, agent);
  }

  /**
   * Why a second agent can't replace the connected one: that one still answers. Undefined if it doesn't; then
   * its host crashed, was restored from a snapshot or lost its network, and the second agent takes over.
   */
  async refusal(session: Session, newcomer: LinkedAgent): Promise<ShoalError | undefined> {
    const holder = this.#linked.get(session);
    if (holder === undefined || holder.instanceId === newcomer.instanceId) return undefined;
    const answers = await session.ask.members(answerMs).then(
      () => true,
      () => false,
    );
    if (!answers) return undefined;
    return this.#refuse(
      session.node,
      newcomer,
      `Two hosts have the identity of node "${session.node}": ${nameOf(holder)} is connected, ${nameOf(newcomer)} is refused`,
    );
  }

  /**
   * Why an agent that was refused before can't take the place of one that disconnected recently: the other
   * host may reconnect soon. `awaySince`: when it disconnected.
   */
  reserved(node: string, newcomer: LinkedAgent, awaySince: number): ShoalError | undefined {
    const refused = this.#refused.get(node);
    if (refused?.instanceId !== newcomer.instanceId) return undefined;
    if (this.#monotonic() - awaySince > reservedMs) return undefined;
    return this.#refuse(node, newcomer, refused.message);
  }

  #refuse(node: string, { instanceId }: LinkedAgent, message: string): ShoalError {
    this.#refused.set(node, { instanceId, message, at: this.#monotonic() });
    return new ShoalError('node-cloned', message, { hint: cloneHint });
  }

  /** A notice for each node that another host recently tried to connect as. */
  notices(): Notice[] {
    const now = this.#monotonic();
    for (const [node, { at }] of this.#refused) if (now - at > keptMs) this.#refused.delete(node);
    return [...this.#refused].map(([node, { message }]) =>
      createNotice({
        code: 'node-cloned',
        subject: { kind: 'node', name: node },
        text: `${message}. ${cloneHint}`,
      }),
    );
  }
}

/** `web-1 (10.0.0.5)`: copies often have the same host name. */
function nameOf({ hostname, peer }: LinkedAgent): string {
  try {
    return `${hostname} (${parseAddress(peer).host})`;
  } catch {
    return `${hostname} (${peer})`;
  }
}
