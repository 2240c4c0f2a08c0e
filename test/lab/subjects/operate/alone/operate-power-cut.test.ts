import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import { storedNumbers } from '@shoal/controller/testing/log-writer';
import t from 'tap';

// The log storage on an ext4 that loses all unsynced data 50 times.
// It runs alone: a host that starts meanwhile would copy the mount, and keep the stopped file system alive.
const cuts = 50;
const work = mkdtempSync(join(tmpdir(), 'shoal-power-cut-'));
const [image, disk] = [join(work, 'image'), join(work, 'disk')];
const logs = join(disk, 'logs');
const mount = (): unknown => execFileSync('mount', ['-o', 'loop', image, disk]);

process.on('exit', () => {
  spawnSync('umount', ['--lazy', disk]);
  rmSync(work, { recursive: true, force: true });
});

/**
 * ext4 drops all that wasn't synced: EXT4_IOC_SHUTDOWN with NOLOGFLUSH (Linux, fs/ext4/ext4.h). The writer is frozen
 * just before, because a sync that overlaps the shutdown can report success.
 */
function cutPower(writer: number | undefined): void {
  const script = `import fcntl, os, signal, struct, sys
disk = os.open(sys.argv[1], os.O_RDONLY)
os.kill(int(sys.argv[2]), signal.SIGSTOP)
fcntl.ioctl(disk, 0x8004587d, struct.pack("I", 2))`;
  execFileSync('/usr/bin/python3', ['-c', script, disk, String(writer)]);
}

/** Returns whether the cut has lost a file that wasn't synced. */
async function writeAndCut(acknowledged: Record<string, number>, afterMs: number): Promise<boolean> {
  const program = `import { writeForever } from '@shoal/controller/testing/log-writer';
    await writeForever(process.argv[1], JSON.parse(process.argv[2]));`;
  const writer = spawn(
    process.execPath,
    ['--input-type=module', '-e', program, logs, JSON.stringify(acknowledged)],
    { cwd: import.meta.dirname },
  );
  const errors: Buffer[] = [];
  writer.stderr.on('data', (data: Buffer) => errors.push(data));
  const closed = once(writer, 'close');
  const lines = createInterface(writer.stdout).on('line', (line) => {
    const [node = '', upto] = line.split(' ');
    acknowledged[node] = Number(upto);
  });
  await Promise.race([once(lines, 'line'), closed]);
  await pause(afterMs);
  if (writer.exitCode !== null)
    throw new Error(`the storage failed before the cut: ${Buffer.concat(errors)}`);
  const unsynced = join(disk, 'unsynced');
  rmSync(unsynced, { force: true });
  writeFileSync(unsynced, String(afterMs));
  cutPower(writer.pid);
  writer.kill('SIGKILL');
  await closed;
  execFileSync('umount', [disk]);
  mount();
  return !existsSync(unsynced) || readFileSync(unsynced, 'utf8') !== String(afterMs);
}

t.test(
  'after power cuts while logs are written and packed, each acknowledged line is there once',
  async (t) => {
    mkdirSync(disk);
    execFileSync('mkfs.ext4', ['-q', image, '1G']);
    mount();
    const acknowledged: Record<string, number> = { web1: 0, web2: 0, web3: 0 };
    let lossy = 0;
    for (let cut = 0; cut < cuts; cut += 1)
      lossy += Number(await writeAndCut(acknowledged, Math.random() * 400));
    t.ok(lossy > cuts / 2, "the cuts lose what wasn't synced");
    const stored = await storedNumbers(logs);
    let [total, missing, doubled] = [0, 0, 0];
    for (const [node, upto] of Object.entries(acknowledged)) {
      const numbers = stored.get(node) ?? [];
      const distinct = new Set(numbers);
      total += upto;
      missing += upto - [...distinct].filter((number) => number <= upto).length;
      doubled += numbers.length - distinct.size;
    }
    const packs = readdirSync(logs, { recursive: true, encoding: 'utf8' }).filter((name) =>
      name.endsWith('.pack'),
    );
    t.comment(
      `${cuts} power cuts, ${total} acknowledged lines, ${packs.length} packs: ${missing} missing, ${doubled} doubled`,
    );
    t.ok(packs.length > 0);
    t.same({ missing, doubled }, { missing: 0, doubled: 0 });
  },
);
