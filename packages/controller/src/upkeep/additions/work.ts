import { type AddHostResult, type HostCheckView, plainText, ShoalError } from '@shoal/common';
import type { AddEvent } from '@shoal/hosts/add';
import type { HostKey, Target } from '@shoal/hosts/ssh';
import {
  type AdditionHost,
  afterWork,
  checked,
  failed,
  hostOf,
  installed,
  isAdded,
  scanned,
} from './addition.js';
import type { AdditionStore } from './addition-store.js';
import type { AdditionOutput } from './output.js';

/** What is done on hosts. Everything except `scan` needs a confirmed host key. */
export interface HostTools {
  /** Reads the host key, without logging in. */
  scan(target: Target): Promise<HostKey>;
  check(hosts: readonly AdditionHost[]): Promise<readonly HostCheckView[]>;
  install(
    hosts: readonly AdditionHost[],
    onEvent: (event: AddEvent) => void,
  ): Promise<readonly AddHostResult[]>;
  /** Deletes the addition's key. A deletion that has begun isn't aborted. */
  deleteKey(host: AdditionHost): Promise<void>;
}

/** What the work on one addition needs. */
export interface WorkDeps {
  readonly id: number;
  readonly additions: AdditionStore;
  readonly output: AdditionOutput;
  readonly tools: HostTools;
  readonly signal: AbortSignal;
  readonly now: () => number;
}

const hostsAtOnce = 10;
const isConfirmed = ({ hostKey }: AdditionHost): boolean => hostKey?.confirmed === true;

/** Does the work that the addition's state names, and stores the next state. Can be repeated after an interruption. */
export async function work(job: WorkDeps): Promise<void> {
  const { id, additions, signal } = job;
  const { state, ending } = additions.get(id);
  if (state === 'checking') await check(job);
  if (state === 'installing') await install(job);
  await deleteKeys(job, ending !== undefined);
  signal.throwIfAborted();
  await additions.change(id, (addition) =>
    ending === undefined
      ? afterWork(addition)
      : { ...addition, state: ending, sealedKey: null, sealedProxy: undefined },
  );
}

function changeHosts(
  { id, additions, signal }: WorkDeps,
  change: (host: AdditionHost) => AdditionHost,
): Promise<void> {
  return additions.change(id, (addition) => {
    signal.throwIfAborted();
    return { ...addition, hosts: addition.hosts.map(change) };
  });
}

/** Replaces each selected host by the result of `visit`, or of `onError` if that fails. */
async function eachHost(
  { id, additions, signal }: WorkDeps,
  select: (host: AdditionHost) => boolean,
  visit: (host: AdditionHost) => Promise<AdditionHost>,
  onError: (host: AdditionHost, error: ShoalError) => AdditionHost,
): Promise<void> {
  const attempt = (host: AdditionHost) =>
    visit(host).catch((thrown: unknown) => (signal.aborted ? host : onError(host, ShoalError.from(thrown))));
  const due = additions.get(id).hosts.filter(select);
  while (due.length > 0) {
    signal.throwIfAborted();
    const visited = await Promise.all(due.splice(0, hostsAtOnce).map(attempt));
    const replace = (host: AdditionHost) =>
      visited.find(({ target }) => target.name === host.target.name) ?? host;
    await additions.change(id, (addition) => ({ ...addition, hosts: addition.hosts.map(replace) }));
  }
}

function storeChecks(job: WorkDeps, checks: readonly HostCheckView[]): Promise<void> {
  return changeHosts(job, (host) => {
    const own = checks.find(({ name }) => name === host.target.name);
    return own === undefined ? host : checked(host, own);
  });
}

function storeResults(job: WorkDeps, results: readonly AddHostResult[]): Promise<void> {
  return changeHosts(job, (host) => {
    const own = results.find((result) => result.host === host.target.name);
    return own === undefined ? host : installed(host, own);
  });
}

/** If `task` fails as a whole, its hosts show the error. */
async function withHosts(
  job: WorkDeps,
  select: (host: AdditionHost) => boolean,
  task: (hosts: readonly AdditionHost[]) => Promise<void>,
): Promise<void> {
  const hosts = job.additions.get(job.id).hosts.filter(select);
  if (hosts.length === 0) return;
  await task(hosts).catch((thrown: unknown) =>
    changeHosts(job, (host) => (select(host) ? failed(host, ShoalError.from(thrown)) : host)),
  );
}

async function check(job: WorkDeps): Promise<void> {
  await eachHost(
    job,
    (host) => !isConfirmed(host),
    async (host) => scanned(host, await job.tools.scan(host.target)),
    (host, error) => failed({ ...host, hostKey: null }, error),
  );
  await withHosts(
    job,
    (host) => isConfirmed(host) && !isAdded(host),
    async (hosts) => storeChecks(job, await job.tools.check(hosts)),
  );
}

/** The join is stored first, so that a later leader doesn't try to log in without the key. */
async function afterJoin(job: WorkDeps, name: string): Promise<void> {
  const { id, additions, tools } = job;
  const set = (fields: Partial<AdditionHost>) => (host: AdditionHost) =>
    host.target.name === name ? { ...host, ...fields } : host;
  await changeHosts(job, set({ joined: true }));
  const host = hostOf(additions.get(id), name);
  if (host.access === 'deleted') return;
  await tools.deleteKey(host);
  // Also after an abort: the deletion can't be repeated.
  await additions.change(id, (addition) => ({
    ...addition,
    hosts: addition.hosts.map(set({ access: 'deleted' })),
  }));
}

async function install(job: WorkDeps): Promise<void> {
  const { output, tools, now } = job;
  // What fails here is repeated at the end, and reported there.
  const begun: Promise<void>[] = [];
  const early = (task: Promise<void>) => begun.push(task.catch(() => undefined));
  const onEvent = (event: AddEvent): void => {
    if (event.type === 'step' && event.step === 'join' && ['done', 'skipped'].includes(event.state))
      early(afterJoin(job, event.host));
    if (event.type === 'checked') early(storeChecks(job, event.checks));
    else if (event.type === 'result') early(storeResults(job, [event]));
    else if (event.type === 'step')
      output.add(event.host, { at: now(), step: event.step, kind: event.state, text: event.text });
    else output.add(event.host, { at: now(), step: event.step, kind: 'output', text: event.line });
  };
  await withHosts(
    job,
    ({ status }) => status === 'installing',
    async (hosts) => {
      for (const { target } of hosts) await output.load(target.name);
      await storeResults(job, await tools.install(hosts, onEvent));
    },
  ).finally(() => Promise.all(begun));
}

/** `everywhere`: also on hosts that haven't joined, and on those where it failed before. */
function deleteKeys(job: WorkDeps, everywhere: boolean): Promise<void> {
  const left = (host: AdditionHost, why: string): AdditionHost => ({
    ...host,
    access: 'left',
    accessProblem: plainText(why),
  });
  return eachHost(
    job,
    (host) => (everywhere ? host.access !== 'deleted' : isAdded(host) && host.access === 'needed'),
    async (host) => {
      if (!isConfirmed(host))
        return left(host, "Its host key wasn't confirmed, so the controller didn't log in");
      await job.tools.deleteKey(host);
      return { ...host, access: 'deleted', accessProblem: null };
    },
    (host, error) => left(host, error.message),
  );
}
