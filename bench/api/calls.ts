import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { credentials, Metadata } from '@grpc/grpc-js';
import { controllerChannelOptions, services } from '@shoal/common';
import { admin } from '@shoal/controller/testing/two-sites';
import { encodeJson, type TypedMethod, typedMethods } from '@shoal/controller/testing/typed-client';
import { largeCluster } from '../operations/cluster.js';
import { standInTest } from '../operations/measure.js';
import { median } from '../shared/report.js';

/** Small and large answers. */
const requests: Readonly<Record<string, object>> = {
  'whoami.get': {},
  'status.get': {},
  'node.list': {},
  'log.search': { limit: 200 },
  'revision.list': { limit: 100 },
  'rollout.list': { limit: 100 },
  'revision.get': {},
  'secret.list': {},
};
const batchMs = 150;
/** Until the compiler's threads are done with a new kind of message, they count as processor time. */
const warmUps = 12;

/** For each operation, ms of processor time for a typed call and for `Call`. Client and controller are in this process. */
export async function measureCalls(trials: number): Promise<Map<string, [number, number]>> {
  const directory = mkdtempSync(join(tmpdir(), 'shoal-bench-'));
  const stops: (() => unknown)[] = [];
  try {
    const { controller } = await largeCluster(
      standInTest(directory, stops),
      { services: 50, revisions: 100 },
      join(directory, 'backups'),
    );
    const { token } = await controller.parts.apiTokens.create({ name: 'bench', role: 'admin' }, admin);
    const metadata = Metadata.fromHttp2Headers({ authorization: `Bearer ${token}` });
    const tls = credentials.createSsl(
      Buffer.from(JSON.parse(readFileSync(controller.credentialsFile, 'utf8')).caPem),
    );
    const client = new (services().Operations)(controller.addresses.grpc, tls, controllerChannelOptions);
    stops.push(() => client.close());
    const costs = new Map<string, [number, number]>();
    for (const [operation, input] of Object.entries(requests)) {
      const { path, request, response } = typedMethods.get(operation) as TypedMethod;
      const message = request.decode(encodeJson(request, input));
      const typed: Ask = (done) =>
        client.makeUnaryRequest(
          path,
          (one) => request.encode(one).finish() as Buffer,
          (bytes) => response.decode(bytes),
          message,
          metadata,
          done,
        );
      const byName: Ask = (done) =>
        client.Call({ operation, inputJson: Buffer.from(JSON.stringify(input)) }, metadata, (error, answer) =>
          done(error, answer && JSON.parse(answer.outputJson.toString())),
        );
      const rounds: [number, number][] = [];
      for (let round = -warmUps; round < trials; round += 1)
        rounds.push([await costOf(typed), await costOf(byName)]);
      const kept = rounds.slice(warmUps);
      costs.set(operation, [median(kept.map(([ms]) => ms)), median(kept.map(([, ms]) => ms))]);
    }
    return costs;
  } finally {
    for (const stop of stops.reverse()) await stop();
    rmSync(directory, { recursive: true });
  }
}

type Ask = (done: (error: unknown, answer?: unknown) => void) => unknown;

async function costOf(ask: Ask): Promise<number> {
  const before = process.cpuUsage();
  for (let calls = 1; ; calls += 1) {
    await new Promise((resolve, reject) => ask((error, answer) => (error ? reject(error) : resolve(answer))));
    const { user, system } = process.cpuUsage(before);
    if (user + system >= batchMs * 1000) return (user + system) / 1000 / calls;
  }
}
