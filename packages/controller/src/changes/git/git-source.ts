import { randomBytes } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import {
  type GitHostKey,
  type GitPatch,
  type GitSourceView,
  listed,
  type OperationInput,
  type OperationOutput,
  parseSpecAsync,
  SerialQueue,
  ShoalError,
  type ValueEdit,
} from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import { createKeyPair } from '../../base/outgoing/ssh-key-pair.js';
import { commitWithRetry, getJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { RestoredMark } from '../../base/store/restored.js';
import type { Write } from '../../base/store/store.js';
import type { ConsoleAddress } from '../../people/access/console-address.js';
import type { BlueprintLibrary } from '../../records/blueprints/blueprint-library.js';
import { isByController, type RevisionRecord, type Revisions } from '../../records/manifests/revisions.js';
import { givesAdvice, withGitAdvice } from './advice.js';
import { caughtUp } from './cluster-changes.js';
import type { Follower, FollowerDeps } from './follower.js';
import { confirmedKey, hostKeyView, scanHostKeys } from './host-keys.js';
import { editsBetween, editText, lackedEdits, patchOf } from './patch.js';
import { beginProgress, type Progress, withApproval } from './progress.js';
import type { Folder, Head } from './read-head.js';
import { parseRemote } from './remote.js';
import { changedSetup, type Setup } from './settings.js';
import {
  credentialsKey,
  credentialsWrite,
  gitSourceKey,
  readCredentials,
  readSource,
  required,
  type Source,
} from './source.js';
import { sourceView } from './view.js';
import { checkDelivery, type Delivery } from './webhook.js';

export interface GitSourceDeps extends FollowerDeps {
  readonly revisions: Pick<Revisions, 'pages' | 'record'>;
  readonly library: Pick<BlueprintLibrary, 'builtinNames'>;
  readonly consoleAddress: ConsoleAddress;
}

/** Where Git servers report pushes, on the console's port. */
export const webhookPath = '/api/v1/git/webhook';
/** Requests don't wait longer for a round, which continues without them. */
const longestWaitMs = 20_000;

/** What people do with the Git source. Without one, methods throw ShoalError `git-source-none`. */
export class GitSource {
  readonly #deps: GitSourceDeps;
  readonly #follower: Follower;
  /** Changes of settings and credentials run here. */
  readonly #setups = new SerialQueue();

  constructor(deps: GitSourceDeps, follower: Follower) {
    this.#deps = deps;
    this.#follower = follower;
  }

  /** Undefined: there is no source. */
  async view(isScoped = false): Promise<GitSourceView | undefined> {
    const source = await this.#current();
    return source && sourceView(source, this.#follower.fetched, isScoped);
  }

  /** The answer or error of an operation, with advice that fits a followed branch. Never rejects. */
  async advise<T>(operation: string, result: T): Promise<T> {
    const isError = ShoalError.is(result);
    if (!this.#follower.isActive || !(isError || givesAdvice(operation))) return result;
    const advised = withGitAdvice(result);
    if (advised === result) return result;
    // During a pause, people work by hand.
    if ((await this.#current().catch(() => undefined))?.progress.paused !== null) return result;
    return advised;
  }

  /** Creates or changes the source. @throws ShoalError like `changedSetup`, `scanHostKeys` and `confirmedKey` */
  async follow(input: OperationInput<'git.follow'>, signal: AbortSignal): Promise<GitSourceView> {
    const builtin = await this.#deps.library.builtinNames();
    await this.#setUp(async (old) => {
      const { settings, credentials } = changedSetup(input, builtin, old);
      if (parseRemote(settings.url).protocol !== 'ssh' && input.hostKey === undefined)
        return { settings, credentials };
      const isPinned = settings.hostKey !== '' && input.hostKey === undefined;
      const hostKey = isPinned
        ? settings.hostKey
        : confirmedKey(await scanHostKeys(settings.url, signal), input.hostKey);
      const { publicKey, privateKey } =
        settings.deployKey === '' ? await createKeyPair() : { ...credentials, publicKey: settings.deployKey };
      return {
        settings: { ...settings, hostKey, deployKey: publicKey },
        credentials: { ...credentials, privateKey },
      };
    });
    return this.#viewAfter(this.#follower.restart());
  }

  /** It needs no source. @throws ShoalError like `scanHostKeys` */
  async scan(url: string, signal: AbortSignal): Promise<GitHostKey[]> {
    return (await scanHostKeys(url.trim(), signal)).map(hostKeyView);
  }

  async createWebhook(): Promise<OperationOutput<'git.create-webhook'>> {
    const webhook = randomBytes(32).toString('hex');
    await this.#setUp(async (old) => {
      const { settings, credentials } = required(old);
      return { settings: { ...settings, hasWebhook: true }, credentials: { ...credentials, webhook } };
    });
    void this.#follower.sync();
    return { url: this.#deps.consoleAddress.url + webhookPath, secret: webhook };
  }

  /** Starts a fetch, and doesn't wait for it. @throws ShoalError `git-webhook-refused`, also without a source */
  async deliver(delivery: Delivery): Promise<void> {
    const settings = (await readSource(this.#deps.store))?.value.settings;
    await checkDelivery(
      delivery,
      settings?.hasWebhook ? (await readCredentials(this.#deps, settings.url)).webhook : '',
    );
    void this.#follower.sync();
  }

  async unfollow(): Promise<OperationOutput<'git.unfollow'>> {
    const { store } = this.#deps;
    const url = await this.#setups.run(async () => {
      const { settings } = required(await readSource(store)).value;
      await store.transact({
        writes: [gitSourceKey, credentialsKey].map((key): Write => ({ type: 'delete', key })),
      });
      return settings.url;
    });
    await patiently(this.#follower.restart());
    return { url };
  }

  sync(): Promise<GitSourceView> {
    return this.#viewAfter(this.#follower.sync());
  }

  /** Allows the commit in spite of the one reason that it waits for. @throws ShoalError `git-commit-not-waiting` */
  approve(id: string): Promise<GitSourceView> {
    return this.#change((progress) => {
      const { waiting } = progress;
      const refuse = (text: string) =>
        new ShoalError('git-commit-not-waiting', text, { hint: 'See what waits, and why: shoal git status' });
      if (!waiting?.commit.id.startsWith(id)) throw refuse(`Commit ${id} isn't the one that waits`);
      if (!['removal', 'old-secret', 'force-push', 'review', 'busy'].includes(waiting.reason))
        throw refuse(`Approval doesn't help commit ${id}. ${waiting.text}`);
      return withApproval(progress, waiting.commit.id, waiting.reason);
    });
  }

  /** Tries the commit that was fetched last. @throws ShoalError `git-not-fetched` */
  async retry({ accept }: OperationInput<'git.retry'>): Promise<GitSourceView> {
    const { commit } = this.#follower.fetched.head ?? (await this.#freshHead());
    return this.#change((progress) => {
      const { permit, ...rest } = withApproval(progress, commit.id, 'failed');
      return { ...rest, isForced: true, permit: permit && { ...permit, ...(accept && { accept }) } };
    });
  }

  async pause({ name }: Actor): Promise<GitSourceView> {
    const paused = { cause: 'request', by: name, at: this.#deps.now() } as const;
    await this.#store((progress) => ({ ...progress, paused: progress.paused ?? paused }));
    void this.#follower.review();
    return required(await this.view());
  }

  /** @throws ShoalError `git-changes-unmerged`, `git-not-fetched` */
  async resume({ discard = false }: OperationInput<'git.resume'>): Promise<GitSourceView> {
    const { isChanged, seen } = required(await this.#current()).progress;
    const edits = isChanged && !discard ? (await this.#unmerged()).edits : [];
    if (edits.length > 0) {
      throw new ShoalError(
        'git-changes-unmerged',
        `The branch lacks changes by hand: ${listed(edits.map(editText), 5)}`,
        {
          hint: 'Commit and push them first: shoal git patch | git apply. To drop them: shoal git resume --discard',
        },
      );
    }
    const resumed = (progress: Progress): Progress => {
      if (progress.seen !== seen)
        throw new ShoalError('revision-race', 'Another revision was committed at the same time');
      return {
        ...progress,
        paused: null,
        waiting: null,
        isForced: progress.isForced || (discard && isChanged),
      };
    };
    await this.#store(resumed);
    return this.sync();
  }

  /** @throws ShoalError `git-not-fetched` */
  async patch(): Promise<GitPatch> {
    const { head, folder, edits, environment } = await this.#unmerged();
    return { commit: head.commit, ...(await patchOf(edits, folder, environment)) };
  }

  /** What was changed since the last commit that ran, and isn't in the branch. Without such a commit: all differences. */
  async #unmerged(): Promise<{ head: Head; folder: Folder; edits: ValueEdit[]; environment: string }> {
    const { revisions, rollouts } = this.#deps;
    const head = await this.#freshHead();
    const { folder, content, commit } = head;
    if (folder === undefined) {
      const why = 'text' in content ? content.text : '';
      throw new ShoalError(
        'git-not-fetched',
        `The newest commit, ${commit.id.slice(0, 7)}, can't be used. ${why}`,
      );
    }
    const { settings, progress } = required(await this.#current());
    const specOf = async (revision: number | undefined) => {
      const isKept =
        revision !== undefined && (await this.#deps.store.get(keys.revision(revision))) !== undefined;
      const { spec, file } = isKept ? await revisions.record(revision) : folder.rendered;
      return parseSpecAsync(spec, file);
    };
    const base = progress.attempts.findLast(({ outcome }) => outcome.status !== 'failed');
    const edits = editsBetween(
      await specOf(base && (await this.#corrected(base.revision))),
      await specOf(rollouts.versions.wanted),
    );
    return {
      head,
      folder,
      edits: await lackedEdits(edits, folder.rendered),
      environment: settings.environment,
    };
  }

  /** The last of the controller's revisions that directly follow one. What it has undone is no change by hand. */
  async #corrected(revision: number): Promise<number> {
    const next = await getJson<RevisionRecord>(this.#deps.store, keys.revision(revision + 1));
    return next && isByController(next.value) ? this.#corrected(revision + 1) : revision;
  }

  async #freshHead(): Promise<Head> {
    const { problem } = await this.sync();
    const { head } = this.#follower.fetched;
    if (head !== undefined) return head;
    throw new ShoalError('git-not-fetched', problem?.text ?? "The branch isn't fetched yet");
  }

  async #current(): Promise<Source | undefined> {
    const { store } = this.#deps;
    const stored = await readSource(store);
    if (stored === undefined) return undefined;
    const progress = await caughtUp(this.#deps, stored.value.progress);
    // The source's own revision, if it was stored meanwhile, would look like a change by hand.
    const isOutdated = (await store.get(gitSourceKey))?.modRevision !== stored.modRevision;
    return isOutdated ? this.#current() : { ...stored.value, progress };
  }

  async #viewAfter(round: Promise<void>): Promise<GitSourceView> {
    await patiently(round);
    return required(await this.view());
  }

  async #change(change: (progress: Progress) => Progress): Promise<GitSourceView> {
    await this.#store(change);
    return this.#viewAfter(this.#follower.review());
  }

  #store(change: (progress: Progress) => Progress): Promise<void> {
    return this.#update(async (source) => {
      const { settings, progress } = required(source);
      return { settings, progress: change(await caughtUp(this.#deps, progress)) };
    });
  }

  #setUp(change: (old: Setup | undefined) => Promise<Setup>): Promise<void> {
    const { store, rollouts } = this.#deps;
    return this.#setups.run(async () => {
      const old = (await readSource(store))?.value.settings;
      const { settings, credentials } = await change(
        old && { settings: old, credentials: await readCredentials(this.#deps, old.url) },
      );
      const isMoved = (['url', 'branch', 'folder', 'environment'] as const).some(
        (key) => old?.[key] !== settings[key],
      );
      const restoredAt = (await getJson<RestoredMark>(store, keys.restored))?.value.at ?? 0;
      await this.#update(
        async (source) => {
          const progress = source?.progress ?? beginProgress(rollouts.versions.latest, restoredAt);
          return {
            settings,
            progress: { ...progress, waiting: null, ...(isMoved && { base: null, permit: null }) },
          };
        },
        credentialsWrite(this.#deps, settings.url, credentials),
      );
    });
  }

  #update(change: (source: Source | undefined) => Promise<Source>, ...more: Write[]): Promise<void> {
    const { store } = this.#deps;
    return commitWithRetry(store, 'The Git source', async () => {
      const stored = await readSource(store);
      const compare = [{ key: gitSourceKey, modRevision: stored?.modRevision ?? 0 }];
      const writes = [putJson(gitSourceKey, await change(stored?.value)), ...more];
      return { result: undefined, transaction: { compare, writes } };
    });
  }
}

async function patiently(round: Promise<void>): Promise<void> {
  const done = new AbortController();
  await Promise.race([round, setTimeout(longestWaitMs, undefined, { signal: done.signal })]);
  done.abort();
}
