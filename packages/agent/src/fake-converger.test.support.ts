import type { FoundProgram, Manifest, NodeReport, ReportValues, StepDifference } from '@shoal/common';
import type { ConvergeListener } from './converge/context/listener.js';
import type { Converger, OfferOptions } from './converge/converger.js';
import type { RepairOutcome } from './converge/model/outcome.js';
import type { ObservedService } from './observe/model/observed-service.js';

/** A converger that applies every offer immediately. */
export class FakeConverger implements Converger {
  readonly offers: ({ manifest: Manifest; hash: string } & OfferOptions)[] = [];
  drained: readonly string[] = [];
  readonly listener: ConvergeListener;
  observing: readonly ObservedService[] = [];
  readonly calls: Converger['calls'] = { asks: () => [], usage: async () => undefined };
  factsChanges = 0;
  stopped = false;
  current: NodeReport = { full: true, runningHash: '', runningRevision: 0, state: 'IDLE', services: [] };

  constructor(listener: ConvergeListener) {
    this.listener = listener;
  }

  async start(): Promise<void> {}

  async stop(): Promise<void> {
    this.stopped = true;
  }

  offer(manifest: Manifest, hash: string, options: OfferOptions): void {
    this.offers.push({ manifest, hash, ...options });
    this.current = { ...this.current, runningHash: hash, runningRevision: manifest.revision };
    this.listener.reportChanged();
  }

  supply(): void {}

  retryCertificates(): void {}

  held(hash: string): Manifest | undefined {
    return this.offers.findLast((offer) => offer.hash === hash)?.manifest;
  }

  async check(manifest: Manifest): Promise<readonly StepDifference[]> {
    return manifest.services.map(({ name }) => ({ service: name, step: 'config', difference: '+ a line' }));
  }

  async fetchAhead(): Promise<void> {}

  async repair(service: string): Promise<RepairOutcome> {
    return { repaired: [{ service, step: 'config' }], failure: null };
  }

  async findPrograms(): Promise<readonly FoundProgram[]> {
    return [];
  }

  async serviceReport(): Promise<readonly ReportValues[]> {
    return [];
  }

  readonly runAction: Converger['runAction'] = async ({ id }) => ({ id });
  readonly drill: Converger['drill'] = async () => ({ outcome: 'not-tried', text: '', output: '' });
  readonly leftovers: Converger['leftovers'] = { list: async () => [], purge: async () => {} };
  readonly serviceFiles: Converger['serviceFiles'] = async () => [];
  readonly commands: Converger['commands'] = { needless: async () => undefined, run: async () => {} };

  report(): NodeReport {
    return this.current;
  }

  phases(): ReturnType<Converger['phases']> {
    return new Map();
  }

  surges(): ReturnType<Converger['surges']> {
    return new Map();
  }

  draining(): readonly string[] {
    return this.drained;
  }

  async awaitedBalancers(): Promise<readonly string[]> {
    return [];
  }

  cutOff(): readonly string[] {
    return [];
  }

  async openRequests(): ReturnType<Converger['openRequests']> {
    return { awaited: '', open: '', requests: 0 };
  }

  async drain(services: readonly string[]): Promise<void> {
    this.drained = services;
    this.listener.reportChanged();
  }

  inForce(): ReturnType<Converger['inForce']> {
    return { manifest: null, services: [] };
  }

  async pinnedPackages(): Promise<readonly string[]> {
    return [];
  }

  observed(): readonly ObservedService[] {
    return this.observing;
  }

  observe(services: readonly ObservedService[]): void {
    this.observing = services;
    this.listener.observedChanged(services);
  }

  factsChanged(): void {
    this.factsChanges += 1;
  }
}
