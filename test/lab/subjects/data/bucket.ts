import { installed } from '@shoal/common/testing/needs';
import type { Host } from '../../machine/host.js';
import type { Lab } from '../../machine/lab.js';

/** The bucket that `startBucket` serves. */
export const bucket = {
  url: 'https://store:8443/backups',
  accessKeyId: 'shoal',
  secretKey: 'a/secret+key',
} as const;

/** Runs SeaweedFS on the host `store`, which needs openssl, and makes all hosts trust its certificate. */
export async function startBucket(lab: Lab): Promise<Host> {
  const store = lab.host('store');
  const credentials = [{ accessKey: bucket.accessKeyId, secretKey: bucket.secretKey }];
  const identities = [{ name: 'shoal', credentials, actions: ['Admin', 'Read', 'List', 'Write'] }];
  await store.write('/srv/s3/s3.json', JSON.stringify({ identities }));
  await store.copyIn(installed<{ weed: string }>('seaweedfs').weed, '/srv/s3/weed');
  await store.exec(`set -e; cd /srv/s3; chmod +x weed
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=store -addext subjectAltName=DNS:store -keyout key.pem -out cert.pem
    systemd-run --unit=weed --same-dir ./weed server -ip=${store.address} -master.telemetry=false -master.peers=none \\
      -dir=. -volume.max=100 -volume.minFreeSpace=0 -s3 -s3.config=s3.json -s3.port.iceberg=0 \\
      -s3.port.https=8443 -s3.cert.file=cert.pem -s3.key.file=key.pem`);
  const certificate = await store.read('/srv/s3/cert.pem');
  for (const host of lab.hosts.filter(({ running }) => running)) {
    await host.write('/usr/local/share/ca-certificates/store.crt', certificate);
    await host.exec('update-ca-certificates');
  }
  const create = () => store.exec([...signed, '-XPUT', bucket.url], { check: false });
  await lab.waitFor(async () => (await create()).code === 0, {
    what: 'the bucket',
    timeoutMs: 120_000,
    intervalMs: 1000,
  });
  return store;
}

const signed = [
  ...[
    'curl',
    '-fsS',
    '--aws-sigv4',
    'aws:amz:us-east-1:s3',
    '--user',
    `${bucket.accessKeyId}:${bucket.secretKey}`,
  ],
  ...['-H', 'x-amz-content-sha256: UNSIGNED-PAYLOAD'],
];

/** Name and time of each object. */
export async function objectsIn(store: Host): Promise<string[]> {
  const { stdout } = await store.exec([...signed, bucket.url]);
  return [...stdout.matchAll(/<Contents>.*?<\/Contents>/g)].map(([entry]) =>
    ['Key', 'LastModified'].map((tag) => new RegExp(`<${tag}>(.*?)<`).exec(entry)?.[1]).join(' '),
  );
}
