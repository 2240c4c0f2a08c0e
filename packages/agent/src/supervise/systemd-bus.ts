import { connect, type Socket } from 'node:net';
import { type BusCall, type BusMessage, decodeMessage, encodeCall, messageLength } from './bus-message.js';

/** systemd's private socket for root, which systemctl also uses. */
export const systemdSocket = '/run/systemd/private';

/** A busy systemd answers systemctl no sooner, and a process for each question would add to the host's load. */
const timeoutMs = 10_000;
const manager = { path: '/org/freedesktop/systemd1', interface: 'org.freedesktop.systemd1.Manager' };
const properties = 'org.freedesktop.DBus.Properties';

/** Names of properties, by their interface. */
export type WantedProperties = Readonly<Record<string, readonly string[]>>;

/**
 * Queries properties of a unit through systemd's socket. Without starting a program, this costs a tenth of
 * the processor time. Returns `Name=value` as `systemctl show` does; unknown properties are missing. Rejects
 * with an Error if it isn't possible (no systemd, not root, unknown answer): use systemctl then.
 */
export async function askUnit(unit: string, wanted: WantedProperties, socket: string): Promise<string[]> {
  const conversation = new Conversation(socket);
  try {
    const path = await conversation.call({ ...manager, member: 'LoadUnit', arguments: [unit] });
    if (typeof path.value !== 'string') throw new Error(`systemd doesn't load ${unit}`);
    const at = { path: path.value, interface: properties, member: 'Get' };
    const names = Object.entries(wanted).flatMap(([owner, all]) => all.map((name) => [owner, name] as const));
    const answers = names.map(async ([owner, name]) => {
      const { value } = await conversation.call({ ...at, arguments: [owner, name] });
      return value === undefined ? [] : [`${name}=${shown(value)}`];
    });
    return (await Promise.all(answers)).flat();
  } finally {
    conversation.end();
  }
}

function shown(value: NonNullable<BusMessage['value']>): string {
  if (typeof value === 'boolean') return value ? 'yes' : 'no';
  return String(value);
}

/** A connection: authentication, then calls and answers. */
class Conversation {
  readonly #socket: Socket;
  readonly #waiting = new Map<number, (answer: BusMessage) => void>();
  readonly #failed: Promise<never>;
  #fail: (error: Error) => void = () => undefined;
  #received: Buffer = Buffer.alloc(0);
  #isWelcome = false;
  /** Calls that wait for the authentication. */
  #early: Buffer[] = [];
  #serial = 0;

  constructor(path: string) {
    this.#failed = new Promise<never>((_resolve, reject) => {
      this.#fail = reject;
    });
    // Each call reports the failure; without calls it can be ignored.
    this.#failed.catch(() => undefined);
    this.#socket = connect(path);
    this.#socket.setTimeout(timeoutMs, () => this.#fail(new Error("systemd doesn't answer")));
    this.#socket.on('error', (error) => this.#fail(error));
    this.#socket.on('close', () => this.#fail(new Error('systemd ended the connection')));
    this.#socket.on('data', (part: Buffer) => this.#take(part));
    const uid = Buffer.from(String(process.getuid?.() ?? 0)).toString('hex');
    // Don't send calls yet: systemd would ignore data that arrives together with this until more follows.
    this.#socket.write(`\0AUTH EXTERNAL ${uid}\r\nBEGIN\r\n`);
  }

  async call(call: Omit<BusCall, 'serial'>): Promise<BusMessage> {
    this.#serial += 1;
    const serial = this.#serial;
    const answer = new Promise<BusMessage>((resolve) => this.#waiting.set(serial, resolve));
    const bytes = encodeCall({ ...call, serial });
    if (this.#isWelcome) this.#socket.write(bytes);
    else this.#early.push(bytes);
    return Promise.race([answer, this.#failed]);
  }

  end(): void {
    this.#socket.destroy();
  }

  #take(part: Buffer): void {
    this.#received = Buffer.concat([this.#received, part]);
    try {
      if (!this.#isWelcome) this.#greet();
      if (this.#isWelcome) this.#readMessages();
    } catch (thrown) {
      this.#fail(thrown instanceof Error ? thrown : new Error(String(thrown)));
    }
  }

  #greet(): void {
    const end = this.#received.indexOf('\r\n');
    if (end < 0) {
      if (this.#received.length > 1024) throw new Error('systemd answered without an end');
      return;
    }
    const line = this.#received.toString('utf8', 0, end);
    if (!line.startsWith('OK ')) throw new Error(`systemd answered ${line.slice(0, 100)}`);
    this.#received = this.#received.subarray(end + 2);
    this.#isWelcome = true;
    this.#socket.write(Buffer.concat(this.#early));
  }

  #readMessages(): void {
    for (;;) {
      const length = messageLength(this.#received);
      if (length === undefined || this.#received.length < length) return;
      const { replySerial, ...message } = decodeMessage(this.#received.subarray(0, length));
      this.#received = this.#received.subarray(length);
      this.#waiting.get(replySerial)?.({ replySerial, ...message });
      this.#waiting.delete(replySerial);
    }
  }
}
