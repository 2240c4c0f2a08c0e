import { setTimeout as delay } from 'node:timers/promises';
import { createSigningKey, signPayload } from '@shoal/common';
import { median } from '../shared/report.js';
import { type BareLink as Link, repliesPerOffer, serveBareLinks } from './bare-link.js';
import type { Input } from './measured.js';
import { createTls } from './tls.js';
import { shareOf, Workers } from './workers.js';

const address = '127.97.3.1';
/** About the size of an offer with a delta. */
const offerBytes = 400;
const pauseMs = 300;
const repliesWithinMs = 60_000;

/** Processor time of the bare server for one message to all nodes and their replies; medians. */
export interface Floor {
  readonly cpuSeconds: number;
  /** If it signs each message. */
  readonly signingCpuSeconds: number;
}

/** What the transport alone costs: a gRPC server with mutual TLS in this process, which stores and decides nothing. */
export async function measureFloor({ nodes, commits, progress }: Input): Promise<Floor> {
  const { server: own, client: tls } = await createTls(address);
  const links: Link[] = [];
  const { server, endpoint } = await serveBareLinks(address, own, (link) => links.push(link));
  const workers = new Workers();
  try {
    progress(`${nodes} links to a bare gRPC server ...`);
    await workers.ask((worker) => ({ kind: 'bare', endpoint, tls, links: shareOf(nodes, worker) }));
    const { privateKeyPem } = createSigningKey();
    const plain = (): Buffer => Buffer.alloc(offerBytes);
    const signed = (): Buffer => Buffer.alloc(offerBytes, signPayload(plain(), privateKeyPem).signature);
    const costOf = async (offer: () => Buffer): Promise<number> => {
      const rounds: number[] = [];
      while (rounds.length <= commits) rounds.push(await round(links, offer));
      // The first one isn't counted, as with ours.
      return median(rounds.slice(1));
    };
    return { cpuSeconds: await costOf(plain), signingCpuSeconds: await costOf(signed) };
  } finally {
    await workers.stop();
    server.forceShutdown();
  }
}

/** Writes to each link; resolves with the processor time until all have replied, seconds. */
async function round(links: readonly Link[], offer: () => Buffer): Promise<number> {
  await delay(pauseMs);
  let missing = links.length * repliesPerOffer;
  const replied = new Promise<void>((resolve, reject) => {
    setTimeout(() => reject(new Error(`${missing} replies are missing`)), repliesWithinMs).unref();
    const count = (): void => {
      missing -= 1;
      if (missing === 0) resolve();
    };
    for (const link of links) link.removeAllListeners('data').on('data', count);
  });
  const before = process.cpuUsage();
  for (const link of links) link.write(offer());
  await replied;
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1e6;
}
