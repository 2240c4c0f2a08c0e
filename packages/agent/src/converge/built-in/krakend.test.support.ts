import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Manifest, Params } from '@shoal/common';
import type { TestCase } from '../testing/harness.test.support.js';
import { oneService } from '../testing/one-service.test.support.js';

/** Puts a program on this process's PATH under the name `krakend`, until the test's end. */
export function installKrakend(t: TestCase, path: string): void {
  const directory = mkdtempSync(join(tmpdir(), 'krakend-'));
  symlinkSync(path, join(directory, 'krakend'));
  const before = process.env['PATH'] ?? '';
  process.env['PATH'] = `${directory}:${before}`;
  t.teardown(() => {
    process.env['PATH'] = before;
    rmSync(directory, { recursive: true, force: true });
  });
}

/** A backend on an address of its own, until the test's end. */
export async function startBackend(
  t: TestCase,
  address: string,
  port: number,
  listener: RequestListener,
): Promise<void> {
  const server = createServer(listener);
  await new Promise<void>((resolve) => server.listen(port, address, resolve));
  t.teardown(() => {
    server.closeAllConnections();
    return new Promise((resolve) => server.close(resolve));
  });
}

/** The manifest of a node whose only service is a KrakenD. */
export function krakendManifest(revision: number, params: Params): Manifest {
  return oneService('gateway', 'krakend', revision, params);
}

/** An endpoint with one backend. */
export const endpoint: Params = {
  path: '/hello',
  backends: [{ urlPattern: '/b', hosts: ['http://127.40.7.2:8300'] }],
};
