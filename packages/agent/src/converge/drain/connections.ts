import type { RunCommand } from '../../host/command.js';
import { podman } from '../container/container-unit.js';

/** A TCP connection to a service, as the kernel counts it on the service's side. */
export interface Connection {
  /** Both ends. */
  readonly id: string;
  /** The IP address that the client has connected to. */
  readonly host: string;
  /** The client's IP address. */
  readonly peer: string;
  readonly receivedBytes: number;
  readonly sentBytes: number;
  /** Written by the service, and waiting for the client to take it. */
  readonly unsentBytes: number;
  /** Time since the last data in each direction. */
  readonly receivedMsAgo: number;
  readonly sentMsAgo: number;
}

/** Rejects with the reason if the connections can't be seen. */
export type ListConnections = () => Promise<Connection[]>;

const timeoutMs = 5000;

/** Lists the connections to ports of this host. For a container with its own network, they are inside of that. */
export async function connectionLister(
  run: RunCommand,
  ports: readonly number[],
  container?: string,
): Promise<ListConnections> {
  const { enter, inner } = container ? await networkOf(run, container, ports) : { enter: [], inner: ports };
  const states = ['listening', 'established', 'fin-wait-1'].flatMap((state) => ['state', state]);
  const filter = inner.map((port) => `sport = :${port}`).join(' or ');
  return async () => {
    const text = await outputOf(run, [...enter, 'ss', '-Htin', ...states, filter]);
    // The port may be forwarded to another network.
    if (!/^LISTEN/m.test(text)) throw new Error(`nothing listens on port ${inner.join(' or ')}`);
    return parseConnections(text);
  };
}

async function networkOf(
  run: RunCommand,
  container: string,
  ports: readonly number[],
): Promise<{ readonly enter: readonly string[]; readonly inner: readonly number[] }> {
  const format = '[{{.State.Pid}},{{json .NetworkSettings.Ports}}]';
  const text = await outputOf(run, [...podman, 'container', 'inspect', '--format', format, container]);
  const [pid, published] = JSON.parse(text) as [number, Record<string, { HostPort: string }[] | null> | null];
  const inner = Object.entries(published ?? {})
    .filter(([, outer]) => outer?.some(({ HostPort }) => ports.includes(Number(HostPort))))
    .map(([port]) => Number.parseInt(port, 10));
  return inner.length === 0
    ? { enter: [], inner: ports }
    : { enter: ['nsenter', '-n', '-t', `${pid}`], inner };
}

async function outputOf(run: RunCommand, command: readonly string[]): Promise<string> {
  const chunks: Buffer[] = [];
  const { code, missing, lines } = await run(command, { timeoutMs, onOutput: (chunk) => chunks.push(chunk) });
  if (missing) throw new Error(`the program ${command[0]} isn't installed`);
  if (code !== 0) throw new Error(`${command[0]} failed: ${lines.at(-1) ?? 'no answer'}`);
  return Buffer.concat(chunks).toString();
}

const hostOf = (socket: string): string => socket.replace(/^\[(::ffff:)?|]?(%.*)?:\d+$/g, '');

/** `ss` prints a socket's counters in an indented second line, and leaves out those that are 0. */
function parseConnections(text: string): Connection[] {
  return text.split(/\n(?=\S)/).flatMap((entry): Connection[] => {
    const [state, , , local = '', remote = '', ...words] = entry.split(/\s+/);
    const counter = (name: string): number =>
      Number(words.find((word) => word.startsWith(name))?.slice(name.length) ?? 0);
    const unsentBytes = counter('notsent:');
    if (state !== 'ESTAB' && unsentBytes === 0) return [];
    const connection = {
      id: `${local} ${remote}`,
      host: hostOf(local),
      peer: hostOf(remote),
      receivedBytes: counter('bytes_received:'),
      sentBytes: counter('bytes_sent:') || counter('bytes_acked:'),
      unsentBytes,
      receivedMsAgo: counter('lastrcv:'),
      sentMsAgo: counter('lastsnd:'),
    };
    return [connection];
  });
}
