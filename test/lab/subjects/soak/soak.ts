import { setTimeout as delay } from 'node:timers/promises';
import { messageOf } from '@shoal/common';
import { waitFor } from '../../machine/wait-for.js';
import { actions, type Context } from './actions.js';
import {
  checkBlame,
  checkLostRuns,
  checkRepeats,
  checkRequests,
  checkRestarts,
  checkRollouts,
  checkStatus,
  checkWrites,
} from './checks.js';
import { assertHealed, blameOf, decideRecovery, problemsOf, takeDecisions } from './healing.js';
import {
  applications,
  type Finding,
  type History,
  requestsTo,
  type Span,
  type StatusSample,
  type Stored,
} from './history.js';
import { Operator } from './operator.js';
import { formatRound, type Round, type Step } from './schedule.js';
import { Testbed } from './testbed.js';
import { type Entry, timeline } from './timeline.js';

const sampleMs = 5000;
/** Time for the cluster to heal, and again after each operation that had to be repeated; ms. */
const healing = { timeoutMs: 240_000, intervalMs: 4000 };

/** The result of a round. */
export interface Played extends History {
  readonly findings: readonly Finding[];
  readonly timeline: string;
}

/** A cluster under load, on which rounds are played one after another. */
export class Soak {
  readonly testbed: Testbed;
  readonly #operator: Operator;
  readonly #entries: Entry[] = [];
  readonly #onEntry: (entry: Entry) => void;
  /** The operations that failed in this round. */
  readonly #repeats: (() => Promise<unknown>)[] = [];
  #stored: Stored = { database: [], cache: [] };
  /** The number of requests in former rounds. */
  #judged = 0;

  private constructor(testbed: Testbed, onEntry: (entry: Entry) => void) {
    this.testbed = testbed;
    this.#onEntry = onEntry;
    this.#operator = new Operator(testbed, (text) => this.#log(text));
  }

  /** Returns once the applications serve. */
  static async start(
    onEntry: (entry: Entry) => void = () => {},
    { hasVolumes = false }: { hasVolumes?: boolean } = {},
  ): Promise<Soak> {
    const soak = new Soak(await Testbed.create(hasVolumes), onEntry);
    const [{ testbed }, operator] = [soak, soak.#operator];
    await operator.publish('good');
    await operator.shoal(`upload add blog ${await operator.buildBlog('good')}`);
    await operator.deploy();
    await operator.shoal('backup --output /root/backup');
    await operator.shoal('task run shop report');
    testbed.startClients();
    await soak.#heal();
    soak.#judged = testbed.requests.length;
    return soak;
  }

  /** Plays the steps, lets the cluster heal, and judges what the clients recorded. */
  async play(round: Round): Promise<Played> {
    const began = Date.now();
    const ended = new AbortController();
    const sampling = this.#sample(ended.signal);
    // The writes that the last round has counted must be older than what Redis may lose.
    await delay(2500);
    const spans = await this.#perform(round);
    const findings: Finding[] = [];
    await this.#heal().catch((error) => findings.push({ check: 'not-healed', text: messageOf(error) }));
    ended.abort();
    const history = { statuses: await sampling, spans, requests: this.testbed.requests.slice(this.#judged) };
    this.#judged += history.requests.length;
    for (const application of applications) {
      const own = { ...history, requests: requestsTo(application, history.requests) };
      for (const { check, text } of [...checkRequests(own), ...checkStatus(own)])
        findings.push({ check, text: `${application}: ${text}` });
    }
    findings.push(...checkBlame(history), ...checkLostRuns(history), ...checkRestarts(history));
    findings.push(...(await this.#checkRollouts(history, began)));
    findings.push(...(await this.#checkStores(history)), ...this.#operator.findings.splice(0));
    return { ...history, findings, timeline: timeline(history, this.#entries.splice(0)) };
  }

  async #perform(round: Round): Promise<Span[]> {
    const { testbed } = this;
    const roles = testbed.roles();
    const spans: Promise<Span>[] = [];
    const contextOf = ({ target }: Step): Context => {
      const [role = '', word = role] = target.split('/');
      const host = roles[role] ?? testbed.cluster.controller;
      return { testbed, operator: this.#operator, word, host, other: roles[word] ?? host };
    };
    for (const step of round) await actions[step.action]?.prepare?.(contextOf(step));
    for (const step of round) {
      await delay(step.wait * 1000);
      const [context, from] = [contextOf(step), Date.now()];
      this.#log(`${context.host.name}: ${formatRound([{ ...step, wait: 0 }])}`);
      await actions[step.action]?.begin?.(context).catch((error) => this.#log(messageOf(error)));
      spans.push(this.#finish(step, context, from));
    }
    return Promise.all(spans);
  }

  async #finish({ action, target, seconds }: Step, context: Context, from: number): Promise<Span> {
    const finish = async (): Promise<unknown> => actions[action]?.finish(context);
    await delay(seconds * 1000);
    await finish().catch((error) => {
      this.#log(messageOf(error));
      this.#repeats.push(() => actions[action]?.retry?.(context) ?? finish());
    });
    this.#log(`${action} ends`);
    return {
      action,
      target,
      hosts: [context.host.name, context.other.name],
      impact: actions[action]?.impact?.(context) ?? 'none',
      from,
      to: Date.now(),
    };
  }

  /** Operations may fail or be refused beside others. Alone, they must succeed. */
  async #heal(): Promise<void> {
    const [{ testbed }, operator] = [this, this.#operator];
    const afterDecisions = (work: () => Promise<unknown>) => () =>
      takeDecisions(testbed, operator).then(work);
    for (const repeat of this.#repeats.splice(0))
      await this.#until('an operation to succeed', afterDecisions(repeat));
    await this.#until(
      'the cluster to heal',
      afterDecisions(() => assertHealed(testbed, operator)),
    );
  }

  async #checkRollouts(history: History, since: number): Promise<Finding[]> {
    try {
      const rollouts = (await this.#operator.rollouts()).filter(({ startedAt }) => startedAt >= since);
      for (const { startedAt: at, revision, services = [], status } of rollouts)
        this.#log(`revision ${revision} starts for [${services.join(', ')}]; in the end: ${status}`, at);
      return checkRollouts(history, rollouts);
    } catch (error) {
      return [{ check: 'not-healed', text: `the rollouts can't be read: ${messageOf(error)}` }];
    }
  }

  async #checkStores(history: History): Promise<Finding[]> {
    const before = this.#stored;
    try {
      this.#stored = await this.testbed.get<Stored>('/stored');
      return [...checkWrites(history, before, this.#stored), ...checkRepeats(this.#stored)];
    } catch (error) {
      return [{ check: 'not-healed', text: `the stores can't be read: ${messageOf(error)}` }];
    }
  }

  /** The operator watches the status. A controller that doesn't answer reports nothing wrong. */
  async #sample(signal: AbortSignal): Promise<StatusSample[]> {
    const samples: StatusSample[] = [];
    while (!signal.aborted) {
      const at = Date.now();
      const status = await this.#operator.status().catch(() => undefined);
      samples.push(
        status
          ? { at, problems: problemsOf(status), blame: blameOf(status) }
          : { at, problems: ['no answer'] },
      );
      if (status) await decideRecovery(status, this.#operator).catch((error) => this.#log(messageOf(error)));
      await delay(sampleMs, undefined, { signal }).catch(() => undefined);
    }
    return samples;
  }

  async #until(what: string, work: () => Promise<unknown>): Promise<void> {
    let last = '';
    const report = (error: unknown): never => {
      if (messageOf(error) !== last) this.#log(`waiting for ${what}: ${messageOf(error)}`);
      last = messageOf(error);
      throw error;
    };
    await waitFor(() => work().then(() => true, report), { what, ...healing });
  }

  #log(text: string, at: number = Date.now()): void {
    const entry = { at, text };
    this.#entries.push(entry);
    this.#onEntry(entry);
  }
}
