import { existsSync } from 'node:fs';
import { formatAddress, parseAddress, parseApiToken, ShoalError } from '@shoal/common';
import { answeringServer, firstWithCa } from './answering-server.js';
import type { Target } from './client.js';
import { Contexts, loginEnded } from './contexts.js';
import { type Credentials, demoCredentialsFile, findCredentials } from './credentials.js';

/** The flags that choose credentials. */
export interface CredentialFlags {
  readonly credentials?: string | undefined;
  readonly context?: string | undefined;
}

/** Defaults: those of this process. */
interface TargetOptions {
  readonly env?: NodeJS.ProcessEnv;
  readonly cwd?: string;
  /** For contacting a server. Default: 10 s. */
  readonly timeoutMs?: number;
}

/** Where credentials come from. A file of undefined: the usual places. */
export type Source =
  { readonly file: string | undefined } | { readonly context: string } | { readonly token: string };

function chosenSource({ credentials, context }: CredentialFlags, env: NodeJS.ProcessEnv): Source | undefined {
  const { SHOAL_CREDENTIALS: file, SHOAL_TOKEN: token, SHOAL_SERVER: server, SHOAL_CONTEXT: name } = env;
  if (credentials !== undefined) return { file: credentials };
  if (context !== undefined) return { context };
  if (file !== undefined) return { file };
  // Scripts may keep a join token in this variable.
  const isJoinToken = token?.startsWith('shoal1.');
  // A pipeline whose secret is empty must fail, and not continue with other credentials.
  if (token !== undefined && !isJoinToken && (token || server)) return { token };
  return name ? { context: name } : undefined;
}

/** Whether flags or the environment name the credentials. */
export function isChosen(flags: CredentialFlags): boolean {
  return chosenSource(flags, process.env) !== undefined;
}

/** Which credentials apply, in the order that docs/reference/cli.md lists. */
export async function findSource(
  flags: CredentialFlags,
  { env = process.env, cwd = process.cwd() }: TargetOptions = {},
): Promise<Source> {
  if (flags.credentials !== undefined && flags.context !== undefined)
    throw new ShoalError('argument-invalid', 'Use either --credentials or --context, not both');
  const chosen = chosenSource(flags, env);
  if (chosen !== undefined) return chosen;
  if (existsSync(demoCredentialsFile(cwd))) return { file: demoCredentialsFile(cwd) };
  const context = await new Contexts(env).current();
  return context === undefined ? { file: undefined } : { context };
}

/**
 * The controller that commands use, with the credentials for it.
 * @throws ShoalError if they are missing or damaged, or if an API token's server can't be verified
 */
export async function findTarget(flags: CredentialFlags, options: TargetOptions = {}): Promise<Target> {
  const { env = process.env, cwd, timeoutMs = 10_000 } = options;
  const source = await findSource(flags, options);
  if ('token' in source) return tokenTarget(source.token.trim(), env['SHOAL_SERVER']?.trim(), timeoutMs);
  if ('file' in source) return withAnsweringServer(await findCredentials(source.file, env, cwd), timeoutMs);
  const contexts = new Contexts(env);
  const context = await contexts.get(source.context);
  if (context.keyPem === '') throw loginEnded(context, 'ended when you logged out');
  return { ...(await withAnsweringServer(context, timeoutMs)), file: contexts.fileOf(context.name), context };
}

async function withAnsweringServer(credentials: Credentials, timeoutMs: number): Promise<Target> {
  const { server, otherServers, otherControllers, caPem } = credentials;
  // With several controllers, the client chooses one for each connection.
  if (otherControllers !== undefined) return credentials;
  if (!Array.isArray(otherServers) || otherServers.length === 0) return credentials;
  return {
    ...credentials,
    server: (await answeringServer([server, ...otherServers], caPem, timeoutMs)) ?? server,
  };
}

async function tokenTarget(token: string, server: string | undefined, timeoutMs: number): Promise<Target> {
  if (token === '') throw new ShoalError('argument-missing', 'SHOAL_SERVER is set, but SHOAL_TOKEN is empty');
  const { caFingerprint: fingerprint } = parseApiToken(token);
  const hint =
    "Set SHOAL_SERVER to the controller's gRPC address, such as controller.example.com:9898. Separate several controllers with commas.";
  const listed = server?.split(/[\s,]+/).filter(Boolean) ?? [];
  if (listed.length === 0)
    throw new ShoalError('argument-missing', "SHOAL_TOKEN is set, but SHOAL_SERVER isn't", { hint });
  if (server?.includes('/'))
    throw new ShoalError('argument-invalid', 'SHOAL_SERVER: expected host or host:port, found a URL', {
      hint,
    });
  const servers = listed.map((address) => formatAddress(parseAddress(address, 9898)));
  const found = await firstWithCa(servers, { fingerprint, timeoutMs, source: 'API token' });
  const otherControllers = servers.filter((other) => other !== found.server).map((other) => [other]);
  return { ...found, token, ...(otherControllers.length > 0 && { otherControllers }) };
}
