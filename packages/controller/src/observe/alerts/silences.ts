import { randomBytes } from 'node:crypto';
import {
  createNotice,
  inScope,
  meantOrKnown,
  type Notice,
  type OperationInput,
  parseDuration,
  plainText,
  SerialQueue,
  ShoalError,
  type SilenceTarget,
  type SilenceView,
  seeAction,
  silencedAlerts,
} from '@shoal/common';
import { outsideScope } from '../../base/callers/outside-scope.js';
import type { ResolvedScope } from '../../base/callers/resolved-scope.js';
import { getJson, putJson } from '../../base/store/json.js';
import type { Store } from '../../base/store/store.js';

export const silencesKey = 'cluster/silences';

const longestMs = 30 * 86_400_000;
const mostSilences = 200;

export interface SilencesDeps {
  readonly store: Store;
  /** The names that a silence can have. A misspelled one would silence nothing. */
  readonly known: () => Readonly<Record<keyof SilenceTarget, readonly string[]>>;
  readonly now: () => number;
}

function isWithin({ node, service }: SilenceTarget, scope: ResolvedScope | undefined): boolean {
  if (scope === undefined) return true;
  return node === undefined ? inScope(scope.scope, { service }) : scope.has(node, service);
}

/** Keeps the silences of alerts. A caller with a `scope` only gets to those within it. */
export class Silences {
  readonly #deps: SilencesDeps;
  readonly #queue = new SerialQueue();
  #all: readonly SilenceView[] = [];

  constructor(deps: SilencesDeps) {
    this.#deps = deps;
  }

  async load(): Promise<void> {
    this.#all = (await getJson<SilenceView[]>(this.#deps.store, silencesKey))?.value ?? [];
  }

  /** Those that haven't ended, oldest first. */
  list(scope?: ResolvedScope): SilenceView[] {
    return this.#all.filter((silence) => silence.endsAt > this.#deps.now() && isWithin(silence, scope));
  }

  /** @throws ShoalError `input-invalid`, `permission_denied`, `silence-limit-reached` */
  async add(
    { duration = '2h', reason, ...target }: OperationInput<'alert.silence'>,
    createdBy: string,
    scope?: ResolvedScope,
  ): Promise<SilenceView> {
    if (scope && !isWithin(target, scope)) throw outsideScope(scope.caller, silencedAlerts(target));
    this.#checkNames(target, scope === undefined);
    const [ms, createdAt] = [parseDuration(duration), this.#deps.now()];
    if (ms <= 0 || ms > longestMs)
      throw new ShoalError('input-invalid', `A silence can last up to 30 days, but not ${duration}`);
    const id = randomBytes(5).toString('hex');
    const silence = {
      id,
      ...target,
      reason: plainText(reason, 200),
      createdBy,
      createdAt,
      endsAt: createdAt + ms,
    };
    await this.#write((present) => {
      if (present.length < mostSilences) return [...present, silence];
      throw new ShoalError('silence-limit-reached', `A cluster can have ${mostSilences} silences at a time`);
    });
    return silence;
  }

  /** @throws ShoalError `silence-not-found`, `permission_denied` */
  async remove(id: string, scope?: ResolvedScope): Promise<SilenceView> {
    const found = this.list().find((silence) => silence.id === id);
    if (!found) throw new ShoalError('silence-not-found', 'There is no such silence. It may have ended');
    if (scope && !isWithin(found, scope)) throw outsideScope(scope.caller, 'this silence');
    await this.#write((present) => present.filter((silence) => silence !== found));
    return found;
  }

  notices(): Notice[] {
    return this.list().map((silence) =>
      createNotice({
        code: 'alerts-silenced',
        severity: 'info',
        subject: { kind: 'controller', name: '' },
        text: `${silence.createdBy} has silenced ${silencedAlerts(silence)}`,
        at: silence.createdAt,
        actions: [seeAction('shoal alert silences', '/alerts')],
      }),
    );
  }

  #checkNames(target: SilenceTarget, maySuggest: boolean): void {
    const known = this.#deps.known();
    const given = Object.entries(target) as [keyof SilenceTarget, string][];
    if (given.length === 0)
      throw new ShoalError('input-invalid', 'A silence needs a node, a service or the code of an alert');
    for (const [kind, name] of given) {
      if (known[kind].includes(name)) continue;
      const what = kind === 'alert' ? 'No alert has the code' : `There is no ${kind}`;
      const meant = maySuggest ? meantOrKnown(name, known[kind]) : '';
      throw new ShoalError('input-invalid', `${what} ${JSON.stringify(name)}${meant}`);
    }
  }

  #write(change: (present: readonly SilenceView[]) => readonly SilenceView[]): Promise<void> {
    return this.#queue.run(async () => {
      const next = change(this.list());
      await this.#deps.store.transact({ writes: [putJson(silencesKey, next)] });
      this.#all = next;
    });
  }
}
