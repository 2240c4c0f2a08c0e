import { execFile, spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { installed } from '@shoal/common/testing/needs';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { until } from '@shoal/common/testing/until';
import type { Test } from 'tap';
import type { CertificateFiles } from '../../base/etcd/certificates.test.support.js';
import type { S3Settings } from './settings.js';

/** SeaweedFS as an S3 server. It checks signatures and checksums. */
export interface Seaweed {
  /** The only address that it listens on. S3 has the port 8333, and with `tls` also 8443. */
  readonly host: string;
  /** Creates a bucket, and returns once it takes objects. */
  bucket(name: string, isLocked?: boolean): Promise<S3Settings>;
  /** Sends a signed request with curl, and returns the answer's body. */
  curl(path: string, ...flags: string[]): Promise<string>;
}

const accessKeyId = 'shoal';
const secretAccessKey = 'a/secret+key';

/** Runs it until the test ends. The test must declare `needs('seaweedfs', 'curl')`. */
export async function startSeaweed(t: Test, tls?: CertificateFiles): Promise<Seaweed> {
  const host = `${await ownNetwork('127.61')}.1`;
  const folder = await mkdtemp(join(tmpdir(), 'shoal-s3-'));
  const credentials = [{ accessKey: accessKeyId, secretKey: secretAccessKey }];
  const identities = [{ name: 'shoal', credentials, actions: ['Admin', 'Read', 'List', 'Write'] }];
  await writeFile(join(folder, 's3.json'), JSON.stringify({ identities }));
  await writeFile(join(folder, 'secret'), secretAccessKey);
  // Its parts talk over sockets in /tmp that are named only after their gRPC ports, so each server needs other ports.
  const base = 11_000 + 4 * randomInt(2500);
  const parts = ['master', 'volume', 'filer', 's3'].map((name, at) => ({
    name,
    port: base + at,
    grpc: base + at + 10_000,
  }));
  const flags = [
    ...parts.map(({ name, port, grpc }) =>
      name === 's3' ? `-s3.port.grpc=${grpc}` : `-${name}.port=${port}`,
    ),
    // By default, it listens on the host's own address.
    `-ip=${host} -master.telemetry=false -master.peers=none -dir=. -volume.max=100 -volume.minFreeSpace=0`,
    '-s3 -s3.config=s3.json -s3.port.iceberg=0 -s3.localSocket=s3.sock -filer.localSocket=filer.sock',
  ].flatMap((line) => line.split(' '));
  if (tls)
    flags.push('-s3.port.https=8443', `-s3.cert.file=${tls.certificateFile}`, `-s3.key.file=${tls.keyFile}`);
  const { weed } = installed<{ weed: string }>('seaweedfs');
  const env = { PATH: process.env['PATH'], HOME: folder, TMPDIR: folder };
  const child = spawn('setpriv', ['--pdeathsig=KILL', weed, 'server', ...flags], {
    cwd: folder,
    env,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let log = '';
  child.stderr.on('data', (chunk) => {
    log = `${log}${chunk}`.slice(-2000);
  });
  const closed = once(child, 'close');
  t.teardown(async () => {
    child.kill('SIGKILL');
    await closed;
    for (const { name, grpc } of parts) await rm(`/tmp/seaweedfs-${name}-grpc-${grpc}.sock`, { force: true });
    await rm(folder, { recursive: true, force: true });
  });
  const curl: Seaweed['curl'] = async (path, ...more) => {
    const login = ['--aws-sigv4', 'aws:amz:us-east-1:s3', '--user', `${accessKeyId}:${secretAccessKey}`];
    const common = [
      '--noproxy',
      '*',
      '-sS',
      '--fail-with-body',
      '-H',
      'x-amz-content-sha256: UNSIGNED-PAYLOAD',
    ];
    return (await promisify(execFile)('curl', [...common, ...login, ...more, `http://${host}:8333/${path}`]))
      .stdout;
  };
  const patiently = (path: string, ...more: string[]) =>
    until(
      `SeaweedFS to take ${path}`,
      () => {
        if (child.exitCode !== null) throw new Error(`SeaweedFS failed: ${log}`);
        return curl(path, ...more).then(
          () => true,
          () => false,
        );
      },
      { intervalMs: 200 },
    );
  return {
    host,
    curl,
    async bucket(name, isLocked = false) {
      await patiently(name, '-XPUT', '-H', `x-amz-bucket-object-lock-enabled: ${isLocked}`);
      await patiently(`${name}/other-file`, '-XPUT', '-d', 'x');
      return { url: `http://${host}:8333/${name}`, accessKeyId, secretKeyFile: join(folder, 'secret') };
    },
  };
}
