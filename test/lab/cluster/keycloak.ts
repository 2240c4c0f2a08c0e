import { execFile, spawn } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { until } from '@shoal/common/testing/until';
import type { Test } from 'tap';
import { onExit } from '../machine/on-exit.js';

const script = join(import.meta.dirname, '../../../../scripts/programs/keycloak.mjs');
const admin = { username: 'admin', password: 'only for this test' };
/** A short run gains nothing from the optimizing compiler, a parallel garbage collector or bytecode checks. */
const javaOptions =
  '-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xverify:none -Xms512m -Xmx1g -Djava.net.preferIPv4Stack=true';

/** A real Keycloak in development mode, with an empty database. */
export interface Keycloak {
  readonly url: string;
  /** Of the administrative client `shoal`. */
  readonly clientSecret: string;
  /** Calls the admin API below `/admin/realms`, and throws if that fails. */
  admin<T>(method: string, path: string, body?: unknown): Promise<T>;
  /** With SIGKILL. */
  kill(): void;
}

/** The versions of Keycloak that tests run. */
export interface KeycloakFiles {
  /** 26.7.3, unpacked. */
  readonly home: string;
  /** A Maven repository with 26.6.4, 26.7.0 and 26.7.3. */
  readonly mirror: string;
  /** The SHA-256 of their archives. */
  readonly checksums: Readonly<Record<'26.6.4' | '26.7.0' | '26.7.3', string>>;
}

/** The first call downloads them. */
export async function keycloakFiles(): Promise<KeycloakFiles> {
  const { stdout } = await promisify(execFile)(process.execPath, [script, '--install']);
  return JSON.parse(stdout) as KeycloakFiles;
}

/** Starts Keycloak at a loopback address. It ends with the test. */
export async function startKeycloak(t: Test, host: string): Promise<Keycloak> {
  // Keycloak writes into its own directory.
  const home = mkdtempSync(join(tmpdir(), 'shoal-keycloak-'));
  cpSync((await keycloakFiles()).home, home, { recursive: true });
  const child = spawn(join(home, 'bin/kc.sh'), ['start-dev', `--http-host=${host}`, '--http-port=18080'], {
    detached: true,
    env: {
      ...process.env,
      JAVA_OPTS: javaOptions,
      // It would otherwise look for SSSD on the machine's own D-Bus.
      DBUS_SYSTEM_BUS_ADDRESS: `unix:path=${home}/no-bus`,
      KC_PROXY_HEADERS: 'xforwarded',
      KC_BOOTSTRAP_ADMIN_USERNAME: admin.username,
      KC_BOOTSTRAP_ADMIN_PASSWORD: admin.password,
      KC_BOOTSTRAP_ADMIN_CLIENT_ID: 'shoal',
      KC_BOOTSTRAP_ADMIN_CLIENT_SECRET: admin.password,
    },
  });
  let log = '';
  for (const output of [child.stdout, child.stderr]) output.on('data', (text) => (log += text));
  const hasEnded = () => (child.exitCode ?? child.signalCode) !== null;
  const kill = onExit(() => {
    if (child.pid !== undefined && !hasEnded()) process.kill(-child.pid, 'SIGKILL');
    rmSync(home, { recursive: true, force: true, maxRetries: 5 });
  });
  t.teardown(() => {
    if (!t.passing()) console.error(log.slice(-10_000));
    kill();
  });
  const url = `http://${host}:18080`;
  const isReady = () => {
    if (hasEnded()) throw new Error(`Keycloak ended:\n${log}`);
    return log.includes('Listening on') && adminToken(url).catch(() => false);
  };
  await until('Keycloak to start', isReady, { timeoutMs: 450_000, intervalMs: 1000 });
  return {
    url,
    clientSecret: admin.password,
    kill,
    async admin<T>(method: string, path: string, body?: unknown) {
      const headers = {
        authorization: `Bearer ${await adminToken(url)}`,
        'content-type': 'application/json',
      };
      return answerOf<T>(
        await fetch(`${url}/admin/realms${path}`, { method, headers, body: JSON.stringify(body) }),
      );
    },
  };
}

async function adminToken(url: string): Promise<string> {
  const body = new URLSearchParams({ ...admin, grant_type: 'password', client_id: 'admin-cli' });
  const response = await fetch(`${url}/realms/master/protocol/openid-connect/token`, {
    method: 'POST',
    body,
  });
  return (await answerOf<{ access_token: string }>(response)).access_token;
}

async function answerOf<T>(response: Response): Promise<T> {
  const text = await response.text();
  if (!response.ok) throw new Error(`${response.url}: ${response.status} ${text}`);
  return JSON.parse(text || 'null') as T;
}
