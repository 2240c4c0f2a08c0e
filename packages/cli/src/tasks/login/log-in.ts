import { hostname } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import {
  type CliLoginGrant,
  type CliLoginStarted,
  createKeyAndCsr,
  formatAddress,
  parseAddress,
  ShoalError,
} from '@shoal/common';
import { answeringServer, fingerprintOf } from '../../client/answering-server.js';
import { type Context, Contexts } from '../../client/contexts.js';
import type { CommandContext } from '../../terminal/context.js';
import { printable } from '../../terminal/output/text.js';
import { type ConsoleServer, consoleUrl, post } from './console-client.js';
import { endSession } from './log-out.js';
import { openBrowser } from './open-browser.js';
import { otherCluster, parseFingerprint, trustConsole } from './trust.js';

/** The arguments of `shoal login`. */
export interface LoginOptions {
  readonly url?: string | undefined;
  readonly context?: string | undefined;
  readonly fingerprint?: string;
  readonly server?: string;
  readonly browser: boolean;
}

type Output = Pick<CommandContext, 'note'>;

/** The console to log in to, and the context of an earlier login there. */
async function destination(contexts: Contexts, options: LoginOptions) {
  const name = options.context ?? (await contexts.current());
  if (options.url !== undefined) {
    const url = consoleUrl(options.url);
    const there = (await contexts.list()).filter((context) => context.url === url.origin);
    return { url, earlier: there.find((context) => context.name === name) ?? there[0] };
  }
  if (name === undefined) {
    throw new ShoalError('argument-missing', "The first login needs the console's address", {
      hint: 'For example: shoal login https://shoal.example.com:9897',
    });
  }
  const earlier = await contexts.get(name);
  return { url: consoleUrl(earlier.url), earlier };
}

/** The name for a login. It never replaces the context of another cluster. `known`: the preferred ones first. */
export function contextName(
  known: readonly Pick<Context, 'name' | 'clusterId'>[],
  { clusterId, clusterName }: Pick<CliLoginStarted, 'clusterId' | 'clusterName'>,
  wanted: string | undefined,
): string {
  const isTaken = (name: string) =>
    known.some((other) => other.name === name && other.clusterId !== clusterId);
  const plain =
    clusterName
      .match(/[\p{L}\p{N}]+/gu)
      ?.join('-')
      .slice(0, 50) ?? 'shoal';
  const name =
    wanted ??
    known.find((other) => other.clusterId === clusterId)?.name ??
    (isTaken(plain) ? `${plain}-${clusterId.slice(0, 6)}` : plain);
  if (!isTaken(name)) return name;
  throw new ShoalError('context-taken', `The context "${name}" belongs to another cluster`, {
    hint: `Choose another name with --context, or remove it first: shoal context rm ${name}`,
  });
}

/** Waits for the approval, also while the controller restarts. The controller decides when the code expires. */
async function approval(
  output: Output,
  server: ConsoleServer,
  started: CliLoginStarted,
): Promise<CliLoginGrant> {
  const { code, secret, intervalSeconds, expiresInSeconds } = started;
  const deadline = performance.now() + expiresInSeconds * 1000;
  let isAway = false;
  for (;;) {
    await pause(intervalSeconds * 1000);
    try {
      const { grant } = await post<{ grant: CliLoginGrant | null }>(
        server,
        'finish',
        { code, secret },
        'grant',
      );
      if (grant !== null) return grant;
    } catch (thrown) {
      const error = ShoalError.from(thrown);
      if (error.code !== 'unavailable' || performance.now() > deadline) throw error;
      if (!isAway) output.note(`${error.message}. Retrying ...`);
      isAway = true;
    }
  }
}

/** The controller's own addresses, and the console's host in case those are behind NAT. */
function serversFor(url: URL, { servers }: CliLoginGrant): string[] {
  const { host } = parseAddress(url.host, 0);
  return [...servers, ...servers.map((server) => formatAddress({ host, port: parseAddress(server).port }))];
}

/** Logs in with a new key, saves the context, and makes it the current one. Returns its name. */
export async function logIn(output: Output, options: LoginOptions): Promise<string> {
  const contexts = new Contexts();
  // Checked before a person is asked to approve anything.
  if (options.context !== undefined) contexts.fileOf(options.context);
  const given =
    options.server === undefined ? undefined : [formatAddress(parseAddress(options.server, 9898))];
  const { url, earlier } = await destination(contexts, options);
  const expected =
    options.fingerprint === undefined
      ? earlier && fingerprintOf(earlier.caPem)
      : parseFingerprint(options.fingerprint);
  const trusted = await trustConsole(url, expected);
  const { keyPem, csrPem } = await createKeyAndCsr();
  const client = [process.env['USER'], hostname()].filter(Boolean).join('@');
  const started = await post<CliLoginStarted>(trusted, 'start', { csrPem, client }, 'caPem');
  const { code, caPem, clusterId } = started;
  if (expected !== undefined && fingerprintOf(caPem) !== expected) throw otherCluster(url);
  const known = [earlier ?? [], await contexts.list()].flat();
  const name = contextName(known, started, options.context);

  const page = `${url.origin}/cli-login`;
  output.note(`Open ${page} and enter this code:\n\n  ${printable(code)}\n\nWaiting for your approval ...`);
  if (options.browser) openBrowser(`${page}?${new URLSearchParams({ code })}`);
  const grant = await approval(output, trusted, started);

  const replaced = known.find((other) => other.name === name);
  // The earlier address is last: it may be from --server, but also that of a former controller.
  const candidates = given ?? [...new Set([serversFor(url, grant), replaced?.server ?? []].flat())];
  const answering = await answeringServer(candidates, caPem);
  const [server = '', ...otherServers] = answering === undefined ? candidates : [answering];
  if (replaced !== undefined) await endSession(name);
  const { user, certificatePem, expiresAt, otherControllers } = grant;
  await contexts.save({
    name,
    url: url.origin,
    user,
    expiresAt,
    server,
    otherServers,
    ...(otherControllers && { otherControllers }),
    clusterId,
    caPem,
    certificatePem,
    keyPem,
  });
  await contexts.use(name);
  if (answering ?? (await answeringServer(otherControllers?.flat() ?? [], caPem))) return name;
  throw new ShoalError(
    'server-unreachable',
    `You are logged in, but the controller's gRPC port doesn't answer at ${candidates.join(', ')}`,
    {
      hint: 'Commands need that port. Open or forward it, or name another address: shoal login --server HOST:PORT',
    },
  );
}
