import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { ManifestService } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import { freeGrant } from '../../trust/lease/lease-machine.js';
import { suppliedWith } from '../certificates/supplied.js';
import { renderService } from '../render/render-service.js';
import { templateContext } from '../template/context.js';
import { ask } from '../testing/backend.test.support.js';
import type { TestCase } from '../testing/harness.test.support.js';
import { oneService } from '../testing/one-service.test.support.js';

/** Apache and php-fpm, which a test has started. */
export interface PhpServer {
  /** The names of the files in which Apache keeps request bodies. */
  spooled(): string[];
}

const sha256 = '0'.repeat(64);

function renderApp() {
  const params = { phpRoot: '.', port: 8080, url: 'https://releases.test/site.tar.gz', sha256 };
  const service = oneService('site', 'app', 1, params).services[0] as ManifestService;
  const supplied = suppliedWith(service, { certificates: [], ca: '', challenges: undefined }, '/none');
  const context = templateContext(
    supplied.service,
    { node: { name: 'one', site: 'here', address: '127.0.0.1' }, facts: {}, members: [], lease: freeGrant },
    {
      supervisor: 'systemd',
      directory: '/none',
      pools: { last: () => undefined, took: () => {}, usesPort: () => {} },
      sizeOf: () => 1,
      proxiesOn: () => [],
    },
  );
  return renderService(service, context, supplied);
}

/**
 * Serves `files` with the scripts of the blueprint `app`, in a temporary directory and without systemd. There are two
 * workers. `address`: with its port.
 */
export async function startPhp(
  t: TestCase,
  address: string,
  files: Record<string, string>,
): Promise<PhpServer> {
  const top = mkdtempSync(join(tmpdir(), 'shoal-php-'));
  const write = (path: string, content: string): void => {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, content);
  };
  for (const step of (await renderApp()).steps)
    if (step.type === 'file' && step.id.startsWith('php-'))
      write(join(top, step.path), step.content.replace(/\/(etc|opt|var\/lib)\/shoal-app/g, `${top}$&`));
  const release = join(top, 'opt/shoal-app/site', sha256.slice(0, 16), 'files');
  for (const [name, content] of Object.entries(files)) write(join(release, name), content);
  execFileSync('bash', [join(top, 'etc/shoal-app/site/htaccess.sh'), release]);
  execFileSync('chmod', ['-R', 'a+rX,a-w', join(top, 'opt')]);
  const temporary = join(top, 'tmp');
  mkdirSync(temporary);
  for (const directory of [top, temporary]) chmodSync(directory, 0o777);

  const server = spawn('bash', [join(top, 'etc/shoal-app/site/php')], {
    // php-fpm refuses to run as root.
    ...(process.getuid?.() === 0 && { uid: 65_534, gid: 65_534 }),
    env: {
      PATH: '/usr/bin:/bin',
      PORT: address,
      RUNTIME_DIRECTORY: top,
      TMPDIR: temporary,
      WEB_CONCURRENCY: '2',
    },
    cwd: release,
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  const exited = once(server, 'exit');
  t.teardown(async () => {
    server.kill();
    await exited;
    execFileSync('chmod', ['-R', 'u+w', top]);
    rmSync(top, { recursive: true });
  });
  await until('Apache', () => ask(`http://${address}/`).catch(() => undefined));
  return { spooled: () => readdirSync(temporary).filter((name) => name.startsWith('modproxy.')) };
}
