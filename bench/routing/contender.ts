import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { get, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import type { Manifest, Params } from '@shoal/common';
import { type HostUnderTrial, manifestOf } from '../shared/host-under-trial.js';
import { childrenOf, exactProcessorSeconds } from '../shared/processes.js';
import { listenPort, type Probe, tlsPort } from './sites.js';

const run = promisify(execFile);
const userAgent = 'User-Agent: Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/128.0';

/** The result of one run of wrk. */
export interface Round {
  readonly requestsPerSecond: number;
  /** Processor time of the load balancer's processes per request, user and system. */
  readonly microseconds: number;
}

/** A load balancer on some host, and the requests for it. */
export interface Contender {
  manifest(host: HostUnderTrial): Promise<Manifest>;
  readonly probes: readonly Probe[];
  /** Default: the probes, by HTTP/1.1. */
  readonly load?: (host: HostUnderTrial) => Promise<Round>;
}

/** Number of wrk's connections. */
export const connections = 32;

/** The processors that the load balancer, and wrk with the backends, are kept on. */
export interface Cores {
  readonly balancer: string;
  readonly others: string;
}

/** The first and the last of the processors that this process may use. */
export function chooseCores(): Cores {
  const allowed = /^Cpus_allowed_list:(.*)$/m
    .exec(readFileSync('/proc/self/status', 'utf8'))?.[1]
    ?.match(/\d+/g);
  return { balancer: allowed?.at(0) ?? '0', others: allowed?.at(-1) ?? '0' };
}

/** How long and where to measure. */
export interface Plan {
  readonly rounds: number;
  /** Of each round. */
  readonly seconds: number;
  readonly cores: Cores;
}

/** The manifest of a load balancer with one worker. `blueprint`: its name, with or without a version. */
export function generated(blueprint: string, params: Params): Promise<Manifest> {
  const single = blueprint.startsWith('haproxy') ? { threads: 1 } : { workerProcesses: '1' };
  return manifestOf(blueprint, { ...params, ...single });
}

/**
 * The manifest with its service kept on one processor. Its output goes straight to `access.log` in its
 * directory, as under systemd, so that the agent doesn't compete for a processor by reading it.
 */
export function confined(manifest: Manifest, core: string): Manifest {
  const script = `cd "$0" && exec taskset -c ${core} "$@" >> access.log`;
  const services = manifest.services.map((service) => {
    const command = ['sh', '-c', script, '{{ service.directory }}', ...(service.process.command ?? [])];
    return { ...service, process: { ...service.process, command } };
  });
  return { ...manifest, services };
}

/** Throws unless the load balancer answers each request as expected. */
export async function checkAnswers({ address }: HostUnderTrial, probes: readonly Probe[]): Promise<void> {
  for (const { host, path, expect, headers, port = listenPort, from } of probes) {
    const request = get({
      host: address,
      port,
      path,
      headers: { host, ...headers },
      localAddress: from,
      agent: false,
    });
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    const body = await text(response);
    const content = `${response.statusCode} ${JSON.stringify(response.headers)}\n${response.headers.location ?? body}`;
    if (!expect.test(content))
      throw new Error(`${address}: ${host}${path} answers "${content}", expected ${expect}`);
  }
}

/** Sends the requests in turn, as fast as they are answered. Throws if one fails, or if they aren't logged. */
export async function measure(
  host: HostUnderTrial,
  probes: readonly Probe[],
  seconds: number,
  core: string,
): Promise<Round> {
  const script = join(host.directory, 'requests.lua');
  writeFileSync(script, wrkScript(probes));
  const url = `http://${host.address}:${probes[0]?.port ?? listenPort}`;
  const before = processorSeconds(host);
  const wrk = [
    'wrk',
    '-t1',
    `-c${connections}`,
    `-d${Math.ceil(seconds) + 30}s`,
    '--timeout=30s',
    '-s',
    script,
    url,
  ];
  const running = run('taskset', ['-c', core, ...wrk]);
  // wrk's own limit is in whole seconds. Shorter rounds follow the changes of a machine's speed more closely.
  running.child.stderr?.once('data', () => setTimeout(() => running.child.kill('SIGINT'), seconds * 1000));
  const { stdout } = await running;
  const requests = Number(/(\d+) requests in/.exec(stdout)?.[1]);
  if (!(requests > 0) || /Socket errors|Non-2xx/.test(stdout)) throw new Error(`requests failed:\n${stdout}`);
  return roundOf(host, before, requests, Number(/Requests\/sec: +([\d.]+)/.exec(stdout)?.[1]));
}

/** Like `measure`, by HTTP/2. `isNew`: each request has its own connection, with a full handshake. */
export async function measureHttps(
  host: HostUnderTrial,
  isNew: boolean,
  seconds: number,
  core: string,
): Promise<Round> {
  const count = Math.ceil(seconds * 1000);
  const load = isNew ? [`-c${count}`, `-n${count}`] : [`-c${connections / 4}`, '-m4', `-D${count}ms`];
  const target = [`--connect-to=${host.address}:${tlsPort}`, 'https://shop.example/app/page?id=1'];
  const before = processorSeconds(host);
  const { stdout } = await run('taskset', ['-c', core, 'h2load', ...load, '-H', userAgent, ...target]);
  const requests = Number(/(\d+) succeeded, 0 failed/.exec(stdout)?.[1]);
  if (!(requests > 0) || !stdout.includes('protocol: h2')) throw new Error(`requests failed:\n${stdout}`);
  return roundOf(host, before, requests, Number(/([\d.]+) req\/s/.exec(stdout)?.[1]));
}

/** `before`: the processor time at its start. */
function roundOf(host: HostUnderTrial, before: number, requests: number, requestsPerSecond: number): Round {
  const microseconds = ((processorSeconds(host) - before) / requests) * 1e6;
  const log = join(host.directory, 'services/lb/access.log');
  if (statSync(log).size < requests * 50) throw new Error(`${host.address} didn't log its requests`);
  truncateSync(log);
  return { requestsPerSecond, microseconds };
}

/** Of the host's service and its workers. */
function processorSeconds({ directory }: HostUnderTrial): number {
  return childrenOf(process.pid)
    .filter(({ command }) => command.join(' ').includes(directory))
    .flatMap((master) => [master, ...childrenOf(master.pid)])
    .reduce((sum, { pid }) => sum + exactProcessorSeconds(pid), 0);
}

/** It writes to standard error when the first answers have arrived, which starts the round's time. */
function wrkScript(probes: readonly Probe[]): string {
  const headers = `${userAgent}\r\nAccept: */*`;
  const requests = probes.map(({ host, path, headers: own }) => {
    const lines = Object.entries({ Host: host, ...own }).map(([name, value]) => `${name}: ${value}\r\n`);
    return JSON.stringify(`GET ${path} HTTP/1.1\r\n${lines.join('')}${headers}\r\n\r\n`);
  });
  return `local all, turn = { ${requests.join(', ')} }, 0
function request()
  turn = turn + 1
  if turn == ${connections * 3} then io.stderr:write("answers arrive") end
  return all[turn % #all + 1]
end
`;
}
