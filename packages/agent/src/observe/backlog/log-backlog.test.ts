import { execFileSync, spawn } from 'node:child_process';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { createLogger } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { expandRecord, type SpooledLog } from '../blocks/spooled-lines.js';
import { LogCollector } from '../log-collector.js';
import type { ObservedService } from '../model/observed-service.js';
import { Spool } from '../spool/spool.js';
import { collapseBytes } from '../tail/holes.js';
import { CountedPositions } from '../traffic/counted-positions.js';
import { Traffic } from '../traffic/traffic.js';
import { LogBacklog } from './log-backlog.js';
import { droppedUnattended, trimUnattended } from './trim-unattended.js';

const limit = 2 ** 20;
const logger = createLogger({ name: 'test', level: 'silent' });
const diskBytes = (path: string): number => fs.statSync(path).blocks * 512;

function servicesWith(file: string, bounded = true): ObservedService[] {
  const reopenedBy = `${file}.pid`;
  const logs = [
    { source: 'access', file, bounded, reopenedBy, parser: 'json', traffic: { status: 'status' } },
  ] as const;
  return [{ service: 'web', logs, metrics: [] }];
}

/** A service with numbered lines of about 1 KB, its agent's collector with a tiny spool, and a controller. */
class TestHost {
  readonly directory: string;
  readonly log: string;
  readonly received: string[] = [];
  #traffic = new Traffic();
  #earlierRequests = 0;
  readonly #counted = new CountedPositions();
  written = 0;
  aheadMs = 0;
  spool!: Spool<SpooledLog>;
  backlog!: LogBacklog;
  #collector: LogCollector | undefined;

  constructor(t: Test) {
    this.directory = t.testdir({ 'access.log': '' });
    this.log = join(this.directory, 'access.log');
    t.teardown(() => this.stop());
  }

  async start(source = this.log): Promise<this> {
    const directory = join(this.directory, 'logs');
    const spool = await Spool.open<SpooledLog>({ directory, maxBytes: 8000, syncIntervalMs: 10, logger });
    const now = () => Date.now() + this.aheadMs;
    const backlog = new LogBacklog({ maxFileBytes: limit, spool: () => spool, logger, now });
    [this.spool, this.backlog] = [spool, backlog];
    this.#collector = new LogCollector({
      spool,
      logger,
      backlog,
      traffic: this.#traffic,
      counted: this.#counted,
    });
    backlog.observe(servicesWith(source));
    await this.#collector.update(servicesWith(source));
    await until('the file to be opened', () => spool.positions.size > 0);
    return this;
  }

  async stop(): Promise<void> {
    this.#earlierRequests = this.requests;
    this.#traffic = new Traffic();
    await this.#collector?.stop();
    await this.spool?.close();
  }

  write(count: number): void {
    const line = () => `{"n":${++this.written},"status":200,"text":"${'x'.repeat(1000)}"}\n`;
    fs.appendFileSync(this.log, Array.from({ length: count }, line).join(''));
  }

  get requests(): number {
    const window = this.#traffic.window('web', Date.now() - 120_000, Date.now() + 1000);
    return this.#earlierRequests + (window?.requests ?? 0);
  }

  /** Writes lines, and waits until they are counted and the file is within its limit. */
  async serve(count: number): Promise<void> {
    this.write(count);
    await until('the requests to be counted', () => this.requests >= this.written);
    await until('the file to be trimmed', () =>
      this.backlog.check().then(() => diskBytes(this.log) <= limit),
    );
  }

  /** Empties the spool until the last line has arrived. Resolves with the numbers of all lines so far. */
  async receive(): Promise<number[]> {
    await until('the last line', async () => {
      for (const { payload, sequence } of (await this.spool.read(this.spool.acked)).flatMap(expandRecord)) {
        this.received.push(payload.l);
        this.spool.acknowledge(sequence);
      }
      return this.received.some((line) => line.startsWith(`{"n":${this.written},`));
    });
    return this.received.filter((line) => !line.startsWith('[shoal]')).map((line) => JSON.parse(line).n);
  }

  async assertAccounted(t: Test): Promise<void> {
    const numbers = await this.receive();
    const { droppedLines } = this.backlog.status;
    t.equal(new Set(numbers).size, numbers.length, 'no line arrives twice');
    t.equal(numbers.length + droppedLines, this.written, 'each line is sent, or counted as dropped');
    const noted = this.received.map((line) => Number(/^\[shoal\] (\d+) lines/.exec(line)?.[1] ?? 0));
    t.equal(
      noted.reduce((a, b) => a + b),
      droppedLines,
      'the log reports the gaps',
    );
    t.equal(this.requests, this.written, 'each request is counted once');
  }
}

function openFilesIn(directory: string): string[] {
  return fs.readdirSync('/proc/self/fd').flatMap((fd) => {
    try {
      return [fs.readlinkSync(`/proc/self/fd/${fd}`)].filter((path) => path.startsWith(directory));
    } catch {
      return [];
    }
  });
}

t.test('trimming loses no line that can be sent, and leaves whole lines', async (t) => {
  const host = await new TestHost(t).start();
  for (let round = 0; round < 3; round += 1) {
    host.write(1500);
    await host.receive();
    await host.serve(10);
    await host.stop();
    await host.start();
  }
  await host.assertAccounted(t);
  t.equal(host.backlog.status.droppedLines, 0);
  const kept = fs
    .readFileSync(host.log, 'latin1')
    .split(/[\0\n]+/)
    .slice(0, -1);
  t.equal(kept.map((line) => JSON.parse(line).n).at(-1), host.written);
  t.ok(kept.length > 700);
});

for (const name of ['access.log', '*.log']) {
  t.test(
    `with a full spool, the oldest unread lines of ${name} are dropped, also across a restart`,
    async (t) => {
      const host = new TestHost(t);
      await host.start(join(host.directory, name));
      await host.serve(3000);
      await host.stop();
      await host.start(join(host.directory, name));
      await host.serve(3000);
      t.ok(host.backlog.status.droppedLines > 3000);
      host.aheadMs = 45_000;
      await until('the lag', () => host.backlog.check().then(() => host.backlog.status.lagBytes > limit / 4));
      t.ok(host.backlog.status.lagSeconds >= 45);
      await host.assertAccounted(t);
      host.aheadMs += 5000;
      await host.backlog.check();
      t.match(host.backlog.status, { lagBytes: 0, lagSeconds: 0 });
    },
  );
}

t.test('files that logrotate deletes while the spool is full are counted and closed', async (t) => {
  const host = await new TestHost(t).start();
  await host.serve(3000);
  for (let round = 0; round < 2; round += 1) {
    fs.rmSync(host.log);
    await host.serve(200);
    await until(
      'both tails to open the new file',
      () => openFilesIn(host.log).filter((path) => path === host.log).length === 2,
    );
  }
  await until(
    'deleted files to be closed',
    async () => {
      await host.serve(500);
      return openFilesIn(host.log).every((path) => path === host.log);
    },
    { intervalMs: 500 },
  );
  await host.assertAccounted(t);
});

t.test('copytruncate of a trimmed file while the spool is full', async (t) => {
  const host = await new TestHost(t).start();
  await host.serve(3000);
  execFileSync('cp', ['--sparse=always', host.log, `${host.log}.1`]);
  fs.truncateSync(host.log);
  await host.serve(4000);
  await host.assertAccounted(t);
});

t.test('lines that are trimmed while the agent is stopped are counted', async (t) => {
  for (const before of [0, 100]) {
    await t.test(`after ${before} lines`, async (t) => {
      const host = await new TestHost(t).start();
      await host.serve(before);
      await host.stop();
      for (let round = 0; round < 2; round += 1) {
        host.write(2000);
        t.strictSame(await trimUnattended(host.log, limit, host.directory), [host.log]);
        t.ok(diskBytes(host.log) <= limit);
      }
      await host.start();
      t.equal((await host.receive()).length + (await droppedUnattended(host.directory)).lines, host.written);
    });
  }
});

t.test('a file that its program reopens is rotated, so other readers get each line once', async (t) => {
  const host = new TestHost(t);
  const script =
    'trap \'exec 3>> "$0"\' USR1; exec 3>> "$0"; echo $$ > "$0.pid"; while sleep 0.02; do :; done';
  const program = spawn('sh', ['-c', script, host.log]);
  const tail = spawn('tail', ['-n', '+1', '-s', '0.05', '-F', host.log], {
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  t.teardown(() => [program, tail].map((one) => one.kill()));
  let followed = '';
  tail.stdout.on('data', (chunk) => (followed += chunk));
  fs.chmodSync(host.log, 0o640);
  await host.start();
  const copies = () => fs.readdirSync(host.directory).filter((name) => name.startsWith('access.log-'));
  for (let round = 0; round < 5; round += 1) {
    host.write(460);
    await host.receive();
    await until('the follower', () => followed.includes(`{"n":${host.written},`));
    host.aheadMs += 3000;
    await until('the rotation', () => host.backlog.check().then(() => fs.statSync(host.log).size === 0));
  }
  await until('old copies to go', () => host.backlog.check().then(() => copies().length === 2));
  t.equal(followed.split('\n').length - 1, host.written);
  t.notMatch(followed, '\0');
  t.equal(fs.statSync(host.log).mode & 0o777, 0o640);
  t.equal(host.backlog.status.droppedLines, 0);
  await host.assertAccounted(t);
});

const isExt4 = fs.statfsSync('.').type === 0xef53;
t.test('a file gets shorter once its hole is large', { skip: !isExt4 && 'needs ext4' }, async (t) => {
  const host = await new TestHost(t).start();
  await host.serve(1);
  fs.truncateSync(host.log, collapseBytes);
  await host.serve(5000);
  t.ok(fs.statSync(host.log).size < 6 * limit);
  await host.serve(3000);
  await host.stop();
  await host.start();
  await host.serve(100);
  await host.assertAccounted(t);
});

t.test(
  'a standalone agent trims, and deletes the oldest uncompressed copies, but only of bounded sources',
  async (t) => {
    const host = new TestHost(t);
    host.write(2000);
    const names = [
      'access.log.1',
      'access.log.2.gz',
      'access.2027-01-01.log',
      'access.log.saved',
      'other.log.1',
    ];
    for (const [index, name] of names.entries()) {
      fs.writeFileSync(join(host.directory, name), 'x'.repeat(0.6 * limit));
      fs.utimesSync(join(host.directory, name), 1000 - index, 1000 - index);
    }
    const backlog = new LogBacklog({ maxFileBytes: limit, spool: () => undefined, logger });
    backlog.observe(servicesWith(host.log, false));
    await backlog.check();
    t.ok(diskBytes(host.log) > limit);
    backlog.observe(servicesWith(host.log));
    await backlog.check();
    t.ok(diskBytes(host.log) <= limit);
    t.strictSame(fs.readdirSync(host.directory), [
      'access.log',
      'access.log.1',
      'access.log.2.gz',
      'access.log.saved',
      'other.log.1',
    ]);
    t.equal(backlog.status.droppedLines, 0);
  },
);

t.test('a file is not trimmed through a link, and that is reported', async (t) => {
  const host = new TestHost(t);
  host.write(2000);
  for (const [name, link] of Object.entries({ symbolic: fs.symlinkSync, hard: fs.linkSync })) {
    link(host.log, join(host.directory, name));
    const backlog = new LogBacklog({ maxFileBytes: limit, spool: () => undefined, logger });
    backlog.observe(servicesWith(join(host.directory, name)));
    await backlog.check();
    t.ok(diskBytes(host.log) > limit);
    t.match(backlog.status.trimProblem, `${name} link`);
  }
});

t.test('saving positions does not make a full spool grow', async (t) => {
  const options = { directory: t.testdir(), maxBytes: 8000, logger };
  const spool = await Spool.open<string>(options);
  await spool.append([{ payload: 'x'.repeat(8000) }], new AbortController().signal);
  for (let o = 1; o <= 500; o += 1) await spool.mark({ file: { o } });
  await spool.close();
  const reopened = await Spool.open<string>(options);
  t.ok(reopened.bytes < 10_000);
  t.strictSame(reopened.positions.get('file'), { o: 500 });
  t.equal((await reopened.read(0)).length, 1);
  await reopened.close();
});

t.test('the start and the end of a lag are reported at once', async (t) => {
  const spool = { bytes: 100, acked: 0, last: 5 };
  let now = 0;
  const backlog = new LogBacklog({ maxFileBytes: limit, spool: () => spool, logger, now: () => now });
  const reported: number[] = [];
  backlog.onWarningsChanged = () => reported.push(backlog.status.lagSeconds);
  for (; now <= 60_000; now += 20_000) await backlog.check();
  spool.acked = 5;
  await backlog.check();
  t.strictSame(reported, [40, 0]);
});
