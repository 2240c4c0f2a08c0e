import type { ChildProcess } from 'node:child_process';
import { execFile, spawn } from 'node:child_process';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { builtinBlueprintsDir } from '@shoal/common';
import type { BenchOptions } from '../shared/arguments.js';
import { installDirectory, installInto, packagedNode } from '../shared/installed.js';
import { childrenOf, sampleProcess } from '../shared/processes.js';
import type { Figure, Measurement } from '../shared/report.js';

const mebibyte = 1024 * 1024;
/** A loopback network that no demo runs on unasked. */
const network = '127.97.0';

async function versionOf(node: string): Promise<string> {
  const { stdout } = await promisify(execFile)(node, ['-p', 'process.versions.node']);
  return stdout.trim();
}

function startDemo(command: string, directory: string): ChildProcess {
  const idle = ['--no-balancer', '--no-traffic'];
  return spawn(command, ['demo', '--dir', join(directory, 'demo'), '--network', network, ...idle], {
    stdio: ['ignore', 'pipe', 'inherit'],
    env: {
      ...process.env,
      SHOAL_BLUEPRINTS: builtinBlueprintsDir(),
    },
  });
}

function serving(demo: ChildProcess): Promise<void> {
  return new Promise((resolve, reject) => {
    demo.stdout?.on('data', (text: Buffer) => {
      if (text.includes('Serving after')) resolve();
    });
    demo.once('exit', (code) => reject(new Error(`the demo ended with code ${code}`)));
  });
}

async function stopped(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const ended = new Promise((resolve) => child.once('exit', resolve));
  child.kill('SIGTERM');
  await ended;
}

/** Resident memory and processor time of idle agents (gossip of four, stats and logs on) beside a bare Node that does nothing, in the same run. */
export async function footprint(options: BenchOptions): Promise<Measurement> {
  const seconds = options.seconds ?? 300;
  const directory = await installDirectory();
  const node = process.env['SHOAL_BENCH_NODE'] ?? (await packagedNode());
  const bare = spawn(node, ['-e', 'setInterval(() => {}, 1 << 30)'], { stdio: 'ignore' });
  const demo = startDemo(await installInto(directory, node), directory);
  try {
    await serving(demo);
    const agents = childrenOf(demo.pid ?? 0).filter((p) => p.command.includes('agent'));
    if (agents.length !== 3) throw new Error(`expected 3 agents, found ${agents.length}`);
    options.progress(`serving; measuring for ${seconds} s ...`);
    const before = agents.map((a) => sampleProcess(a.pid));
    await delay(seconds * 1000);
    const after = agents.map((a) => sampleProcess(a.pid));
    const { residentBytes: bareResident, ownBytes: bareOwn } = sampleProcess(bare.pid ?? 0);
    const own = Math.max(...after.map((s) => s.ownBytes));
    const resident = Math.max(...after.map((s) => s.residentBytes));
    const cpu = Math.max(...after.map((s, i) => (s.cpuSeconds - (before[i]?.cpuSeconds ?? 0)) / seconds));
    const figures: Figure[] = [
      {
        name: "agent's own memory, largest of 3",
        value: own / mebibyte,
        unit: 'MiB',
        ratio: { to: 'bare Node', value: own / bareOwn },
      },
      {
        name: 'with the pages of its program files (RSS)',
        value: resident / mebibyte,
        unit: 'MiB',
        ratio: { to: 'bare Node', value: resident / bareResident },
      },
      {
        name: 'agent memory just after the start (RSS)',
        value: Math.max(...before.map((s) => s.residentBytes)) / mebibyte,
        unit: 'MiB',
      },
      { name: 'bare Node memory (RSS)', value: bareResident / mebibyte, unit: 'MiB' },
      { name: 'agent processor, largest of 3', value: cpu * 100, unit: '% of a core', aim: 0.5 },
    ];
    return {
      versions: { 'Node of agents': await versionOf(node) },
      setup: { 'measured for (s)': seconds, agents: 3, 'gossip members': 4 },
      figures,
    };
  } finally {
    bare.kill('SIGKILL');
    await stopped(demo);
    await rm(directory, { recursive: true, force: true });
  }
}
