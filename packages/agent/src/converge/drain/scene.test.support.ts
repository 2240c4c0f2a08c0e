import type {
  DrainAnswer__Output,
  GatePolicy,
  ManifestService,
  MemberView,
  NodeReport,
  TrafficWindow,
} from '@shoal/common';
import type { OpenTally, TrafficReader } from '../../observe/traffic/window.js';
import type { TestHost, Toy } from '../testing/harness.test.support.js';
import { hostDirectory, manifestOf, member, startHost, toyService } from '../testing/harness.test.support.js';

type Case = { testdir(): string; teardown(f: () => unknown): void };

/** Another member of the cluster, with these tags. */
export function other(svc = 'toy:h', drain = ''): MemberView {
  return { ...member('two', '127.41.0.2'), tags: { svc, ...(drain === '' ? {} : { drain }) } };
}

/** What the test says that the service's traffic is. */
export class FakeTraffic implements TrafficReader {
  /** Of the minute before a change; undefined: not known. */
  before: TrafficWindow | undefined;
  after: TrafficWindow = { ms: 0, requests: 0, errors: 0, latency: [] };
  /** What an exact count finds. */
  exact: TrafficWindow = { ms: 0, requests: 0, errors: 0, latency: [] };
  readonly open: Set<OpenTally> = new Set();
  seen: number | undefined;
  /** The intervals that were asked for. */
  readonly asked: { readonly since: number; readonly until: number }[] = [];

  /** The window before a change is asked for a minute, that after it for less. */
  window(_service: string, since: number, until: number): TrafficWindow | undefined {
    this.asked.push({ since, until });
    return until - since >= 60_000 ? this.before : this.after;
  }

  lastSeen(): number | undefined {
    return this.seen;
  }

  tally(): OpenTally {
    const tally = { counted: () => this.exact, close: () => void this.open.delete(tally) };
    this.open.add(tally);
    return tally;
  }
}

/** A converger with traffic that the test makes up, and another member beside it. */
export interface Scene {
  readonly host: TestHost;
  readonly traffic: FakeTraffic;
  readonly directory: string;
  readonly url: string;
  /** A toy that drains, and restarts with each new body. */
  service(body: string, more?: Partial<Toy>, drain?: ManifestService['drain']): ManifestService;
  /** What `report().draining` was at each step event, as `step:kind draining`. */
  told(): string[];
}

const noAnswer: DrainAnswer__Output = {
  pending: [],
  notVerified: [],
  silent: [],
  confirmed: false,
  balancers: [],
  ports: [],
  readTimeoutMs: 0,
};

/** Makes one; `port`: where its toy listens on 127.41.0.1. */
export async function scene(
  t: Case,
  port: number,
  members: MemberView[] = [other()],
  answer?: () => Promise<Partial<DrainAnswer__Output>>,
): Promise<Scene> {
  const directory = hostDirectory(t);
  const traffic = new FakeTraffic();
  const host = await startHost(t, {
    dataDir: `${directory}/data`,
    traffic,
    checkDrain: answer && (async () => ({ ...noAnswer, ...(await answer()) })),
    address: '127.41.0.1',
    members: [member('one', '127.41.0.1'), ...members],
  });
  return {
    host,
    traffic,
    directory,
    url: `http://127.41.0.1:${port}/`,
    service: (body, more = {}, drain = { quiet: '20ms', settle: '50ms', timeout: '10s' }) =>
      drainingToy({ directory, port, body, address: '127.41.0.1', ...more }, drain),
    told: () => host.kinds().filter((kind) => /^(drain|gate|health|run|remove|config):/.test(kind)),
  };
}

/** A toy that drains and knows no reload. */
export function drainingToy(toy: Toy, drain: ManifestService['drain'] = {}): ManifestService {
  const service = toyService(toy);
  const { reloadSignal: _, ...process } = service.process;
  return { ...service, process, drain };
}

const quick: GatePolicy = { observeMs: 600 };

/** 6000 good requests in a minute. */
export const goodMinute: TrafficWindow = { ms: 60_000, requests: 6000, errors: 0, latency: [] };

/** Offers with a policy of the gate, and waits for the outcome. */
export function change(
  s: Pick<Scene, 'host'>,
  revision: number,
  services: ManifestService[],
  gate: GatePolicy = quick,
): Promise<NodeReport> {
  s.host.events.length = 0;
  return s.host.converge(manifestOf(revision, ...services), false, gate);
}

/** A toy whose body is its pool. */
export function balancer(s: Scene, port: number): ManifestService {
  const toy = toyService({ name: 'lb', directory: s.directory, port, body: '', address: '127.41.0.1' });
  const body = '{{ members | serving: "toy" | map: "name" | join: "," | json }}';
  const content = `{ "address": "127.41.0.1", "port": ${port}, "body": ${body}, "digest": "{{ digest }}" }`;
  const steps = toy.steps.map((step) => (step.type === 'file' ? { ...step, content } : step));
  // It has a drain of its own, which a reload doesn't need.
  return { ...toy, steps, drain: {} };
}
