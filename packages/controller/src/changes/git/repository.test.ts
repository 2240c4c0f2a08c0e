import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { join } from 'node:path';
import type { OperationInput, ProxySettings } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { specOf } from '../../controller.test.support.js';
import { accessOf } from './access.js';
import { createWork, serveHttps } from './git.test.support.js';
import { beginProgress } from './progress.js';
import { readHead } from './read-head.js';
import { Repository } from './repository.js';
import { changedSetup } from './settings.js';

const skip = needs('git');
const tooLarge = { name: 'ShoalError', reason: 'git-repository-too-large', message: /more than 4 MiB/ };

async function scene(t: Test, timeoutMs = 60_000) {
  const work = createWork(t);
  work.commit('Begin', { 'deploy/cluster.yaml': specOf('one') });
  const { requests, ...login } = await serveHttps(t, work);
  const home = join(work.path, '../copy with space');
  const repository = new Repository(home, { bytes: 4 * 2 ** 20, timeoutMs });
  const abort = new AbortController();
  const head = async (input: OperationInput<'git.follow'> = {}, proxy?: ProxySettings) => {
    const { settings, credentials } = changedSetup({ ...login, folder: 'deploy', ...input }, undefined);
    const id = await repository.update(settings, await accessOf(settings, credentials, proxy), abort.signal);
    return readHead(repository, id, { settings, progress: beginProgress(0, 0) }, abort.signal);
  };
  return { work, head, home, abort, requests, url: login.url };
}

t.test('each mistake in reaching an HTTPS server is named', { skip }, async (t) => {
  const { head, url } = await scene(t);
  await t.rejects(head({ token: 'wrong' }), { name: 'ShoalError', reason: 'git-login-refused' });
  await t.rejects(head({ ca: '' }), { message: /certificate/, hint: /--ca-file/ });
  await t.rejects(head({ branch: 'live' }), { name: 'ShoalError', reason: 'git-branch-unknown' });
  await t.rejects(head({ url: url.replace('cluster', 'moved') }), {
    name: 'ShoalError',
    hint: /Redirects aren't followed/,
  });
  await t.rejects(head({ url: url.replace('cluster', 'other') }), { message: /not found/ });
  t.match((await head()).folder?.rendered.spec, /body: one/);
});

t.test('a silent server ends at the time limit, or at the signal', { skip }, async (t) => {
  const slow = await scene(t, 1000);
  await t.rejects(slow.head({ url: slow.url.replace('cluster', 'silent') }), {
    name: 'ShoalError',
    reason: 'git-timeout',
  });
  const { head, url, abort, requests, home } = await scene(t);
  const fetching = head({ url: url.replace('cluster', 'silent') });
  await until('the request', () => requests.length > 0);
  abort.abort();
  await t.rejects(fetching, { name: 'AbortError' });
  t.notOk(existsSync(home));
});

t.test("the controller's proxy is used, with its login", { skip }, async (t) => {
  const { head, url, work } = await scene(t);
  const logins: unknown[] = [];
  const proxy = createServer().listen(0, '127.0.0.1');
  proxy.on('connect', ({ headers }, client) => {
    const login = headers['proxy-authorization'];
    if (login === undefined)
      return void client.end(
        'HTTP/1.1 407 Login\r\nProxy-Authenticate: Basic realm="a"\r\nConnection: close\r\n\r\n',
      );
    logins.push(atob(login.slice('Basic '.length)));
    client.write('HTTP/1.1 200 OK\r\n\r\n');
    client.on('error', () => undefined);
    client.pipe(connect(Number(new URL(url).port), '127.0.0.1').on('error', () => undefined)).pipe(client);
  });
  await once(proxy, 'listening');
  t.teardown(() => void proxy.close());
  const passwordFile = join(work.path, '../password');
  writeFileSync(passwordFile, 'p@ss:word/%\n', { mode: 0o600 });
  const settings = {
    url: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`,
    user: 'shoal',
    passwordFile,
  };
  t.ok((await head({ url: url.replace('127.0.0.1', 'git.invalid') }, settings)).folder);
  t.equal(logins[0], 'shoal:p@ss:word/%');
});

t.test(
  'a large repository is refused and deleted, unless its server can leave out large files',
  { skip },
  async (t) => {
    const { work, head, home, requests } = await scene(t);
    work.commit('Add a film', { 'film.mp4': randomBytes(6 * 2 ** 20) });
    await t.rejects(head(), tooLarge);
    t.notOk(existsSync(home));
    await t.rejects(head(), tooLarge);
    requests.length = 0;
    await t.rejects(head(), tooLarge);
    t.equal(requests.length, 2, 'an unchanged branch is only listed');
    work.git('config', 'uploadpack.allowFilter', 'true');
    work.commit('Change it', { 'deploy/cluster.yaml': specOf('two') });
    t.match((await head()).folder?.rendered.spec, /body: two/);
    work.git('mv', 'film.mp4', 'deploy/');
    work.commit('Use the film', { 'deploy/cluster.yaml': specOf('!file film.mp4') });
    t.match((await head()).content, { reason: 'invalid', text: /deploy\/film.mp4 is larger than 2 MiB/ });
  },
);

t.test('links out of the folder and submodules make a commit invalid', { skip }, async (t) => {
  const { work, head } = await scene(t);
  writeFileSync(join(work.path, '../outside'), 'not for the cluster');
  symlinkSync(join(work.path, '../outside'), join(work.path, 'deploy/page'));
  symlinkSync('deploy', join(work.path, 'alias'));
  const id = work.commit('Link', { 'deploy/cluster.yaml': specOf('!file page') });
  t.match((await head()).content, { reason: 'invalid', text: /the link deploy\/page leads out/ });
  t.match((await head({ folder: '' })).content, { text: /root has no cluster.yaml.*--folder deploy$/ });
  t.match((await head({ folder: 'alias' })).content, { text: /^alias is a link/ });
  t.match((await head({ folder: '--help' })).content, { text: /^--help doesn't exist/ });
  work.commit('Back', { 'deploy/cluster.yaml': specOf('one') });
  work.git('update-index', '--add', '--cacheinfo', `160000,${id},deploy/services`);
  work.git('commit', '-m', 'Submodule');
  t.match((await head()).content, { reason: 'invalid', text: /deploy\/services is a Git submodule/ });
});

t.test("neither a repository nor the user's configuration runs a program", { skip }, async (t) => {
  const { work, head } = await scene(t);
  const home = join(work.path, '../user');
  const trace = join(home, 'ran');
  mkdirSync(home);
  writeFileSync(join(home, 'reference-transaction'), `#!/bin/sh\ntouch ${trace}\n`, { mode: 0o755 });
  writeFileSync(
    join(home, '.gitconfig'),
    `[core]\nhooksPath = ${home}\n[filter "x"]\nsmudge = touch ${trace}\n`,
  );
  const before = { ...process.env };
  Object.assign(process.env, { HOME: home, GIT_CONFIG_GLOBAL: join(home, '.gitconfig') });
  t.teardown(() => {
    process.env = before;
  });
  work.commit('\u001b[31mRed\u202e and $(long) '.repeat(20), { '.gitattributes': '* filter=x\n' });
  const { commit, folder } = await head();
  t.ok(folder);
  t.notOk(existsSync(trace));
  t.match(commit, { author: 'Zoë Lee', subject: /^\P{C}{100,200}$/u });
});

t.test(
  'with signers, only their SSH and OpenPGP signatures count',
  { skip: needs('git', 'ssh', 'gpg') },
  async (t) => {
    const { work, head } = await scene(t);
    const at = (name: string) => join(work.path, '..', name);
    const gpg = (...args: string[]) =>
      execFileSync('gpg', ['--homedir', at('.gnupg'), '--batch', ...args], { stdio: 'pipe' }).toString();
    mkdirSync(at('.gnupg'), { mode: 0o700 });
    t.teardown(() => void execFileSync('gpgconf', ['--homedir', at('.gnupg'), '--kill', 'gpg-agent']));
    for (const name of ['zoe', 'eve']) {
      execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', at(name)]);
      gpg('--passphrase', '', '--quick-generate-key', `${name}@example.com`, 'ed25519', 'sign');
    }
    const signers = readFileSync(at('zoe.pub'), 'utf8') + gpg('--export', '--armor', 'zoe@example.com');
    const verdict = async (format: string, key: string) => {
      work.git('config', 'gpg.format', format);
      work.commit('Signed', {}, `--gpg-sign=${key}`);
      const { content } = await head({ signers });
      return 'reason' in content ? content.reason : 'accepted';
    };
    t.match((await head({ signers })).content, {
      reason: 'unsigned',
      text: /^It isn't signed. A merge on .* git commit -S --allow-empty$/,
    });
    t.equal(await verdict('ssh', at('eve')), 'unsigned');
    t.equal(await verdict('ssh', at('zoe')), 'accepted');
    t.equal(await verdict('openpgp', 'eve@example.com'), 'unsigned');
    t.equal(await verdict('openpgp', 'zoe@example.com'), 'accepted');
    writeFileSync(at('altered'), `${work.git('cat-file', 'commit', 'HEAD').replace(/Signed$/, 'Altered')}\n`);
    work.git('reset', work.git('hash-object', '-w', '-t', 'commit', at('altered')));
    t.match((await head({ signers })).content, { reason: 'unsigned' });
  },
);

t.test('a repository with SHA-256 object names is refused as such', { skip }, async (t) => {
  const { work, head } = await scene(t);
  rmSync(join(work.path, '.git'), { recursive: true });
  work.git('init', '-b', 'main', '--object-format=sha256');
  work.git('-c', 'user.name=a', '-c', 'user.email=a@example.com', 'commit', '--allow-empty', '-m', 'Begin');
  await t.rejects(head(), { message: /has SHA-256 object names/, hint: /--object-format=sha1/ });
});

t.test('a host without git is told which package it needs', { skip }, async (t) => {
  const { head, home } = await scene(t);
  const { PATH } = process.env;
  process.env['PATH'] = home;
  await t.rejects(head(), { name: 'ShoalError', reason: 'git-missing', hint: /Install the package git/ });
  process.env['PATH'] = PATH;
});
