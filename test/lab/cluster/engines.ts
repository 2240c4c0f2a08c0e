import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '@shoal/common/testing/until';

/** Values by time, ms since the epoch. */
export type Samples = Map<number, number>;

/** A real program that stores what Shoal exports. It keeps its data when it is stopped. */
export interface Engine {
  readonly name: string;
  /** Its entry in `export`, without a name. */
  readonly destination: Readonly<Record<string, string>>;
  start(): Promise<void>;
  stop(): Promise<void>;
  /** The samples of a metric, added up over its series. */
  samples(metric: string): Promise<Samples>;
}

interface OtlpPoints {
  readonly dataPoints: { timeUnixNano: string; asDouble?: number; count?: string }[];
}

interface OtlpRequest {
  readonly resourceLogs?: { scopeLogs: { logRecords: { body: { stringValue?: string } }[] }[] }[];
  readonly resourceMetrics?: {
    scopeMetrics: {
      metrics: { name: string; sum?: OtlpPoints; gauge?: OtlpPoints; histogram?: OtlpPoints }[];
    }[];
  }[];
}

function program(command: string, args: readonly string[], url: string): Pick<Engine, 'start' | 'stop'> {
  let stop = async (): Promise<unknown> => undefined;
  const start = async (): Promise<void> => {
    const child = spawn(command, args, { stdio: ['ignore', 'ignore', 'pipe'] });
    const ended = once(child, 'exit');
    let output = '';
    child.stderr.on('data', (text) => (output += text));
    stop = () => {
      child.kill('SIGTERM');
      return ended;
    };
    await until(`${command} to answer`, async () => {
      if (child.exitCode !== null) throw new Error(`${command} ended:\n${output}`);
      return ((await fetch(url).catch(() => undefined))?.status ?? 500) < 500;
    });
  };
  return { start, stop: async () => void (await stop()) };
}

function addedUp(pairs: readonly (readonly [at: number, value: number])[]): Samples {
  const sums: Samples = new Map();
  for (const [at, value] of pairs) sums.set(at, (sums.get(at) ?? 0) + value);
  return new Map([...sums].sort(([a], [b]) => a - b));
}

function queried(name: string, address: string, command: string, args: readonly string[]): Engine {
  const url = `http://${address}`;
  const samples = async (metric: string): Promise<Samples> => {
    const answer = await fetch(`${url}/api/v1/query?query=${metric}[1h]`);
    const { data } = (await answer.json()) as { data: { result: { values: [number, string][] }[] } };
    return addedUp(
      data.result.flatMap(({ values }) =>
        values.map(([s, value]) => [Math.round(s * 1000), Number(value)] as const),
      ),
    );
  };
  const destination = { remoteWrite: `${url}/api/v1/write` };
  return { name, destination, samples, ...program(command, args, `${url}/-/ready`) };
}

/** Prometheus as a receiver of remote write. */
export function prometheus(directory: string, address: string): Engine {
  const config = join(directory, 'prometheus.yml');
  writeFileSync(config, '{}\n');
  return queried('prometheus', address, 'prometheus', [
    `--config.file=${config}`,
    `--storage.tsdb.path=${join(directory, 'prometheus')}`,
    `--web.listen-address=${address}`,
    '--web.enable-remote-write-receiver',
  ]);
}

/** VictoriaMetrics on a single node. */
export function victoriaMetrics(directory: string, address: string): Engine {
  const args = [`-storageDataPath=${join(directory, 'victoria')}`, `-httpListenAddr=${address}`];
  return queried('victoria-metrics', address, 'victoria-metrics', args);
}

/** An OpenTelemetry Collector that writes all it receives to a file. */
export function collector(
  directory: string,
  address: string,
  tls?: { readonly cert_file: string; readonly key_file: string },
): Engine & { lines(): string[] } {
  const script = join(import.meta.dirname, '../../../../scripts/programs/otel-collector.mjs');
  const command = execFileSync(process.execPath, [script], { encoding: 'utf8' }).trim();
  const [config, path] = [join(directory, 'collector.yaml'), join(directory, 'collector.jsonl')];
  const pipeline = { receivers: ['otlp'], exporters: ['file'] };
  const settings = {
    receivers: { otlp: { protocols: { http: { endpoint: address, tls } } } },
    exporters: { file: { path, append: true } },
    service: { pipelines: { logs: pipeline, metrics: pipeline } },
  };
  writeFileSync(config, JSON.stringify(settings));
  const requests = (): OtlpRequest[] =>
    existsSync(path)
      ? readFileSync(path, 'utf8')
          .split('\n')
          .slice(0, -1)
          .map((line) => JSON.parse(line))
      : [];
  const lines = (): string[] =>
    requests()
      .flatMap(({ resourceLogs = [] }) => resourceLogs.flatMap(({ scopeLogs }) => scopeLogs))
      .flatMap(({ logRecords }) => logRecords.map(({ body }) => body.stringValue ?? ''));
  const samples = async (metric: string): Promise<Samples> =>
    addedUp(
      requests()
        .flatMap(({ resourceMetrics = [] }) => resourceMetrics.flatMap(({ scopeMetrics }) => scopeMetrics))
        .flatMap(({ metrics }) =>
          metrics.filter(({ name, histogram }) => (histogram ? `${name}_count` : name) === metric),
        )
        .flatMap(({ sum, gauge, histogram }) => (sum ?? gauge ?? histogram)?.dataPoints ?? [])
        .map(({ timeUnixNano, asDouble, count }) => [
          Number(timeUnixNano.slice(0, -6)),
          Number(asDouble ?? count ?? 0),
        ]),
    );
  const url = `http://${address}`;
  return {
    name: 'collector',
    destination: { otlp: url },
    lines,
    samples,
    ...program(command, ['--config', config], url),
  };
}
