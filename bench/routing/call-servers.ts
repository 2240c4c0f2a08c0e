import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { proxyPort } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import { childrenOf } from '../shared/processes.js';

const proxy = new URL('../../../packages/agent/dist/converge/proxy/', import.meta.url);
const { callsConfig, poolsFile } = (await import(
  `${proxy}calls-config.js`
)) as typeof import('../../packages/agent/src/converge/proxy/calls-config.js');
const { membersFile } = (await import(
  `${proxy}members-file.js`
)) as typeof import('../../packages/agent/src/converge/proxy/members-file.js');

const network = `127.98.${process.pid % 250}`;
const instances = [1, 2].map((at) => ({ host: `${network}.${at}`, port: 18_080, isBackup: false }));
let hosts = instances.length;
const nextHost = (): string => `${network}.${++hosts}`;

/** What to start in a directory with these files, and where it answers. */
export interface Definition {
  readonly files: Readonly<Record<string, string>>;
  readonly command: readonly string[];
  readonly url: string;
}

/** Two instances of a service with a short answer. */
export function backends(): Definition {
  const listen = instances.map(({ host, port }) => `listen ${host}:${port};`).join(' ');
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (name) => `${name}_temp_path .;`,
  );
  const config = `daemon off; master_process off; pid nginx.pid; events {}
http {
  access_log off; keepalive_requests 1000000; default_type application/json; ${temporary.join(' ')}
  server { ${listen} return 200 '{"left": 3}'; }
}`;
  const command = ['nginx', '-e', 'error.log', '-p', '.', '-c', 'nginx.conf'];
  return { files: { 'nginx.conf': config }, command, url: `http://${network}.1:${instances[0]?.port}/` };
}

const haproxy = ['haproxy', '-W', '-db', '-f', 'haproxy.cfg'];

/** A caller's proxy with so many links, each without options. */
export function shoalProxy(count: number): Definition {
  const links = Array.from({ length: count }, (_, at) => {
    const name = `api-${at}`;
    return { name, service: name, host: nextHost(), port: 18_080, places: 4 };
  });
  const { files } = callsConfig(links, `${nextHost()}:${proxyPort}`, '.');
  const members = instances.map((one) => ({ ...one, words: [] }));
  const pools = membersFile(links.map(({ name }) => ({ name, members })));
  return {
    files: { ...files, [poolsFile]: pools },
    command: haproxy,
    url: `http://${links[0]?.host}:${proxyPort}/`,
  };
}

/** What an operator would write for one HTTP service, with the same fields in its log, and the same room for headers. */
export function proxyByHand(): Definition {
  const address = `${nextHost()}:${proxyPort}`;
  const config = `global
    nbthread 1
    maxconn 8000
    no strict-limits
    tune.bufsize 32768

defaults
    mode http
    timeout connect 1s
    timeout client 1h
    timeout server 1h

frontend calls
    bind ${address}
    log stdout format raw local0 info
    option dontlognull
    capture response header Content-Type len 40
    capture response header Content-Length len 20
    log-format '{"time":"%[date,utime(%Y-%m-%dT%H:%M:%SZ)]","service":"api-0","upstream":"%si:%sp","duration":"%Ta%[str(e-3)]","bytes":"%B","retries":"%rc","ended":"%ts","status":"%ST","method":"%HM","path":"%[capture.req.uri,json(utf8s)]","contentType":"%[capture.res.hdr(0),json(utf8s)]","contentLength":"%[capture.res.hdr(1),json(utf8s)]","held":"%[var(txn.held)]"}'
    default_backend api

backend api
    balance roundrobin
    retries 2
    option redispatch 1
    retry-on conn-failure empty-response junk-response
    http-request disable-l7-retry if { method POST PATCH }
${instances.map(({ host, port }, at) => `    server s${at} ${host}:${port} check inter 1s\n`).join('')}`;
  return { files: { 'haproxy.cfg': config }, command: haproxy, url: `http://${address}/` };
}

/** A program on one processor, whose output goes to the file `log`. */
export class Server {
  readonly directory: string = mkdtempSync(join(tmpdir(), 'shoal-bench-'));
  readonly log: string = join(this.directory, 'log');
  readonly url: string;
  /** With its workers. Empty before `ready`. */
  pids: readonly number[] = [];
  readonly #child: ChildProcess;

  constructor({ files, command, url }: Definition, core: string) {
    this.url = url;
    for (const [name, content] of Object.entries(files)) writeFileSync(join(this.directory, name), content);
    const log = openSync(this.log, 'a');
    const env = { ...process.env, PATH: `${process.env['PATH']}:/usr/sbin` };
    this.#child = spawn('taskset', ['-c', core, ...command], {
      ...{ cwd: this.directory, env },
      stdio: ['ignore', log, 'ignore'],
    });
    closeSync(log);
  }

  async ready(): Promise<void> {
    await until(this.url, async () => (await fetch(this.url)).ok, { retryErrors: true });
    const { pid = 0 } = this.#child;
    this.pids = [pid, ...childrenOf(pid).map((worker) => worker.pid)];
  }

  async stop(): Promise<void> {
    if (this.#child.kill()) await once(this.#child, 'exit');
    rmSync(this.directory, { recursive: true });
  }
}
