import { connect, type Socket } from 'node:net';
import type { BalancerFigures, FloodOptions, FloodReport } from './flood.js';

// Sends the requests of flood.ts on plain sockets, which costs a fraction of Node's HTTP client.

const options = JSON.parse(process.argv[2] ?? '') as FloodOptions;
const request = Buffer.from(`HEAD / HTTP/1.1\r\nHost: ${options.host}\r\n\r\n`);
const timeoutMs = 5000;
const startedAt = Date.now();
const outcomes: Record<string, number> = {};
const balancers: Record<string, BalancerFigures> = {};
let [due, sent, pending] = [0, 0, 0];

/** The connections of one client to one balancer. */
class Lane {
  readonly #client: string;
  readonly #balancer: string;
  readonly #idle = new Set<Socket>();
  #open = 0;
  wasRefused = false;

  constructor(client: string, balancer: string) {
    this.#client = client;
    this.#balancer = balancer;
  }

  /** Sends nothing if all connections that it may have are busy. */
  send(): void {
    const [idle] = this.#idle;
    if (idle === undefined && this.#open >= options.connections) return;
    const socket = idle ?? this.#connect();
    this.#idle.delete(socket);
    sent += 1;
    pending += 1;
    socket.write(request);
  }

  #connect(): Socket {
    const socket = connect({
      host: this.#balancer,
      port: 80,
      localAddress: this.#client,
      timeout: timeoutMs,
    });
    this.#open += 1;
    let received = '';
    socket.on('error', () => {}).on('timeout', () => socket.destroy());
    socket.on('close', () => {
      this.#open -= 1;
      if (!this.#idle.delete(socket)) count('none');
    });
    return socket.setEncoding('latin1').on('data', (chunk: string) => {
      received += chunk;
      if (!received.endsWith('\r\n\r\n')) return;
      this.#answered(received.slice(9, 12));
      this.#idle.add(socket);
      if (/^connection: close/im.test(received)) socket.destroy();
      received = '';
    });
  }

  #answered(status: string): void {
    count(status);
    const figures = balancers[this.#balancer] ?? {};
    balancers[this.#balancer] = figures;
    figures.lastAnsweredAt = Date.now();
    if (status.startsWith('2')) figures.lastServedAt = Date.now();
    if (status !== '429' || this.wasRefused) return;
    this.wasRefused = true;
    if (lanes.every((lane) => lane.#balancer !== this.#balancer || lane.wasRefused))
      figures.refusedAllAt = Date.now();
  }
}

function count(outcome: string): void {
  pending -= 1;
  outcomes[outcome] = (outcomes[outcome] ?? 0) + 1;
}

const lanes = options.clients.flatMap((client) => options.balancers.map((one) => new Lane(client, one)));
let turn = 0;
const timer = setInterval(() => {
  const target = ((Date.now() - startedAt) / 1000) * options.requestsPerSecond;
  // After a stall it doesn't catch up, which would make honest clients look like a flood.
  for (due = Math.max(due, target - options.requestsPerSecond / 10); due < target; due++)
    lanes[turn++ % lanes.length]?.send();
}, 5);

process.stdin.resume().on('end', () => {
  clearInterval(timer);
  const sentPerSecond = Math.round((sent * 1000) / (Date.now() - startedAt));
  const waiting = setInterval(() => {
    if (pending > 0) return;
    clearInterval(waiting);
    const failed = sent - (outcomes['200'] ?? 0);
    const report: FloodReport = { startedAt, sent, sentPerSecond, failed, outcomes, balancers };
    process.stdout.write(JSON.stringify(report), () => process.exit(0));
  }, 20);
});
