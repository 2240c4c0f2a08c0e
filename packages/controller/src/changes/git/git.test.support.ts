import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import {
  CertificateAuthority,
  type GitOperations,
  type GitSourceView,
  type OperationInput,
  type OperationOutput,
} from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import { startSshd } from '@shoal/hosts/testing/ssh/sshd';
import type { Test } from 'tap';
import type { RunningController } from '../../controller.js';
import { admin, agents, fixture, start } from '../../controller.test.support.js';
import type { FakeAgent } from '../../serve/link/fake-agent.test.support.js';

/** A repository with a work tree. Servers serve it directly, so a commit is also a push. */
export interface Work {
  readonly path: string;
  git(...args: string[]): string;
  /** Writes the files and commits all changes. Returns the id. */
  commit(subject: string, files?: Readonly<Record<string, string | Buffer>>, ...options: string[]): string;
}

/** It is deleted when the test ends. */
export function createWork(t: Test): Work {
  const path = join(mkdtempSync(join(tmpdir(), 'shoal-git-')), 'cluster');
  t.teardown(() => rmSync(dirname(path), { recursive: true, force: true }));
  mkdirSync(path);
  const env = { PATH: process.env['PATH'], HOME: dirname(path), GIT_CONFIG_NOSYSTEM: '1' };
  const git = (...args: string[]) =>
    execFileSync('git', args, { cwd: path, env, stdio: 'pipe' }).toString().trim();
  git('init', '-b', 'main');
  appendFileSync(join(path, '.git/config'), '[user]\nname = Zoë Lee\nemail = zoe@example.com\n');
  return {
    path,
    git,
    commit(subject, files = {}, ...options) {
      for (const [name, content] of Object.entries(files)) {
        mkdirSync(dirname(join(path, name)), { recursive: true });
        writeFileSync(join(path, name), content);
      }
      git('add', '--all');
      git('commit', '--allow-empty', '-m', subject, ...options);
      return git('rev-parse', 'HEAD');
    },
  };
}

/** Serves a repository with git's own HTTP backend. The user `git` logs in with `token`. */
export async function serveHttps(
  t: Test,
  work: Work,
): Promise<{ url: string; ca: string; token: string; requests: string[] }> {
  const authority = await CertificateAuthority.create({ clusterName: 'company', now: Date.now() });
  const issued = await authority.issueServer({ hosts: ['127.0.0.1', 'git.invalid'], days: 1 });
  const token = 'herring-token';
  const requests: string[] = [];
  const server = createServer({ cert: issued.certificatePem, key: issued.keyPem }, (request, response) => {
    const { url = '', method, headers } = request;
    const [path = '', query = ''] = url.split('?');
    requests.push(url);
    if (path.startsWith('/silent')) return;
    if (path.startsWith('/moved'))
      return void response.writeHead(301, { location: url.replace('moved', 'cluster') }).end();
    if (headers.authorization !== `Basic ${btoa(`git:${token}`)}`)
      return void response.writeHead(401, { 'www-authenticate': 'Basic realm="git"' }).end();
    const env = {
      PATH: process.env['PATH'],
      GIT_PROJECT_ROOT: dirname(work.path),
      GIT_HTTP_EXPORT_ALL: '1',
      GIT_PROTOCOL: headers['git-protocol']?.toString(),
      HTTP_CONTENT_ENCODING: headers['content-encoding'],
      CONTENT_TYPE: headers['content-type'],
      REQUEST_METHOD: method,
      PATH_INFO: path,
      QUERY_STRING: query,
    };
    const backend = spawn('git', ['http-backend'], { env, stdio: ['pipe', 'pipe', 'ignore'] });
    request.pipe(backend.stdin).on('error', () => undefined);
    void backend.stdout.toArray().then((chunks) => {
      const answer = Buffer.concat(chunks);
      const end = answer.indexOf('\r\n\r\n');
      const { Status = '200', ...fields } = Object.fromEntries(
        answer
          .toString('latin1', 0, end)
          .split('\r\n')
          .map((line) => line.split(': ')),
      );
      response.writeHead(Number.parseInt(Status, 10), fields).end(answer.subarray(end + 4));
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.teardown(() => server.close().closeAllConnections());
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}/cluster`;
  return { url, ca: authority.certificatePem, token, requests };
}

/** Serves a repository with a real sshd. */
export async function serveSsh(
  t: Test,
  work: Work,
): Promise<{ url: string; hostKey: string; directory: string }> {
  const { target, fingerprint, directory } = await startSshd(t, { config: 'AcceptEnv GIT_PROTOCOL' });
  return {
    url: `ssh://${target.user}@127.0.0.1:${target.port}${work.path}`,
    hostKey: fingerprint,
    directory,
  };
}

/** Calls an operation as an administrator. */
export function call<N extends keyof GitOperations>(
  controller: RunningController,
  name: N,
  input: OperationInput<N>,
): Promise<OperationOutput<N>> {
  return controller.parts.operations().call(name, input, admin, new AbortController().signal) as Promise<
    OperationOutput<N>
  >;
}

/** Fetches, and waits until no rollout is in progress and the source has seen that. */
export async function settled(controller: RunningController): Promise<GitSourceView> {
  return until('the source to settle', async () => {
    const view = await controller.parts.gitSource.sync();
    const { running } = controller.parts.rollouts;
    const isQuiet = view.rollingOut === null && view.waiting?.reason !== 'busy' && running.length === 0;
    return isQuiet ? view : undefined;
  });
}

/** A cluster with one node that follows a repository over HTTPS, and runs its first commit. */
export async function following(
  t: Test,
  files: Readonly<Record<string, string>>,
  settings: OperationInput<'git.follow'> = {},
  directory: string = fixture(t, ['web', 'api']),
): Promise<{
  controller: RunningController;
  agent: FakeAgent;
  work: Work;
  first: string;
  directory: string;
}> {
  const work = createWork(t);
  const first = work.commit('Begin', files);
  const { url, ca, token } = await serveHttps(t, work);
  const controller = await start(t, directory);
  const [agent] = (await agents(t, controller, ['n1'])) as [FakeAgent];
  await call(controller, 'git.follow', { url, ca, token, interval: '1d', ...settings });
  await settled(controller);
  return { controller, agent, work, first, directory };
}
