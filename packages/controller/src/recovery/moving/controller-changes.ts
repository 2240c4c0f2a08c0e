import { existsSync } from 'node:fs';
import {
  type AddControllerRequest__Output,
  type NewTokenView,
  type OperationOutput,
  ShoalError,
} from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import { memberNamed } from '../../base/election/successor.js';
import type { Roster } from '../../base/roster/roster.js';
import { commitWithRetry } from '../../base/store/json.js';
import type { Store } from '../../base/store/store.js';
import type { Timeline } from '../../observe/timeline/timeline.js';
import { creatorOf } from '../../people/access/links.js';
import type { Tokens } from '../../people/enroll/tokens.js';
import { type AuditRecord, auditWrite, createAuditLog, outcomeOf } from '../../records/audit/audit.js';
import type { Backups } from '../backup/backups.js';
import { pathsIn, type Settings, sharedSettings } from './shared-settings.js';

/** What a new controller receives. Secret. */
export interface ControllerSetup {
  /** Texts of the cluster's files, by name. */
  readonly files: Readonly<Record<string, string>>;
  readonly settings: Settings;
  /** Paths in the settings that the leader doesn't have either. */
  readonly absent: readonly string[];
}

export interface ControllerChangesDeps {
  /** This controller's settings, as they are written now. */
  readonly readSettings: () => Promise<Record<string, unknown>>;
  readonly cluster: { readonly name: string };
  readonly roster?: Roster | undefined;
  readonly tokens: Pick<Tokens, 'create' | 'useForController'>;
  readonly backups: Pick<Backups, 'clusterFiles'>;
  readonly history: {
    takeOver(name: string, options: { signal: AbortSignal }): Promise<{ readonly bytes: number }>;
  };
  readonly timeline: Pick<Timeline, 'add'>;
  readonly store: Store;
  readonly now: () => number;
}

const tokenTtlMs = 15 * 60_000;

/** Adds and removes controllers, on the leader. */
export class ControllerChanges {
  readonly #deps: ControllerChangesDeps;

  constructor(deps: ControllerChangesDeps) {
    this.#deps = deps;
  }

  /** A token for one new controller, and this controller's addresses. */
  async createToken(actor: Actor): Promise<NewTokenView & { addresses: readonly string[] }> {
    const addresses = this.#roster().self.grpc;
    const creator = { createdBy: actor.name, origin: await creatorOf(this.#deps.store, actor) };
    return {
      ...(await this.#deps.tokens.create({ ttlMs: tokenTtlMs, uses: 1, ...creator, for: 'controller' })),
      addresses,
    };
  }

  /** Exchanges a token for the cluster's keys. The audit record is durable before they are returned. */
  async admit(
    { secret, name, hostSecret }: AddControllerRequest__Output,
    address: string,
  ): Promise<ControllerSetup> {
    const { store, tokens, timeline, now } = this.#deps;
    const record = (by: string, outcome: string, details = {}): AuditRecord => ({
      at: now(),
      actor: { name: by, door: 'grpc', address },
      operation: 'controller.add',
      input: { name, ...details },
      outcome,
    });
    try {
      const token = await commitWithRetry(store, 'The token', async () => {
        const { token, compare, write } = await tokens.useForController(secret, hostSecret);
        this.#roster();
        const writes = [write, auditWrite(record(token.createdBy, 'ok', { id: token.id }))];
        return { result: token, transaction: { compare: [compare], writes } };
      });
      if (token.used === 0)
        timeline.add({
          kind: 'controller-changed',
          by: token.createdBy,
          text: `A new controller at ${address} received the cluster's keys`,
        });
    } catch (error) {
      await createAuditLog(store).record(record('', outcomeOf(error)));
      throw error;
    }
    return this.#setup();
  }

  /**
   * Takes over a follower's history, then removes it.
   * @throws ShoalError `controller-leading`; `controller-has-history` if it is down, unless forced
   */
  async remove(
    { name, force = false }: { name: string; force?: boolean },
    by: string,
    signal: AbortSignal,
  ): Promise<OperationOutput<'controller.remove'>> {
    const { history, timeline } = this.#deps;
    const roster = this.#roster();
    const { alive } = memberNamed(roster.members(), name);
    if (name === roster.self.name) {
      throw new ShoalError('controller-leading', `Controller ${name} is the leader`, {
        hint: 'Let another controller lead first: shoal controller step-down',
      });
    }
    if (!alive && !force) {
      throw new ShoalError(
        'controller-has-history',
        `Controller ${name} is down, so it can't hand over its logs and metrics`,
        {
          hint: 'Start it and try again. To remove it without them, add --force.',
        },
      );
    }
    const copying = alive ? history.takeOver(name, { signal }) : undefined;
    const historyBytes = (await (force ? copying?.catch(() => undefined) : copying))?.bytes ?? null;
    signal.throwIfAborted();
    await roster.remove(name);
    timeline.add({
      kind: 'controller-changed',
      by,
      text: `Controller ${name} was removed${historyBytes !== null ? '' : ' without its logs and metrics'}`,
    });
    return { name, leader: roster.self.name, historyBytes };
  }

  async #setup(): Promise<ControllerSetup> {
    const { readSettings, cluster, backups } = this.#deps;
    const settings = {
      ...sharedSettings(await readSettings()),
      'cluster.name': cluster.name,
    };
    const absent = pathsIn(settings).flatMap(({ path }) => (existsSync(path) ? [] : path));
    return { files: await backups.clusterFiles(), settings, absent };
  }

  #roster(): Roster {
    if (this.#deps.roster !== undefined) return this.#deps.roster;
    throw new ShoalError(
      'store-not-etcd',
      'This cluster uses the embedded store, which has only one controller',
      {
        hint: 'Move it to etcd first: shoal controller migrate --to etcd',
      },
    );
  }
}
