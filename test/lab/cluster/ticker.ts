import type { LogLine } from '@shoal/common';
import type { Host } from '../machine/host.js';
import type { Cluster } from './cluster.js';
import type { ConsoleSession } from './console-session.js';

const log = '/var/log/ticker/ticker.log';

const blueprint = `
name: ticker
version: 1.0.0
description: writes numbered lines into a log file at a steady rate
parameters:
  rate: { type: integer, description: Lines a second }
steps:
  - { id: logs, type: directory, path: /var/log/ticker }
  - { id: directory, type: directory, path: /opt/ticker }
  - { id: program, type: file, path: /opt/ticker/ticker.mjs, template: ticker.mjs }
  - { id: unit, type: file, path: /etc/systemd/system/ticker.service, template: ticker.service }
  - { id: run, type: service }
process:
  unit: ticker.service
  command: [/usr/lib/shoal/node, /opt/ticker/ticker.mjs]
logs:
  - { source: ticks, file: ${log} }
`;

const unit = `[Unit]
Description=Numbered lines
[Service]
ExecStart=/usr/lib/shoal/node /opt/ticker/ticker.mjs ${log} {{ params.rate }}
`;

// Writes can end in the middle of a line, like those of a buffered writer.
const program = `import { closeSync, openSync, writeSync } from 'node:fs';
const [file, rate] = process.argv.slice(2);
let fd = openSync(file, 'a');
process.on('SIGHUP', () => {
  // Completes the line first, so that no line is split between two files.
  writeSync(fd, rest);
  rest = '';
  closeSync(fd);
  fd = openSync(file, 'a');
});
process.on('SIGTERM', () => {
  writeSync(fd, rest);
  process.exit(0);
});
const start = performance.now();
let count = 0;
let rest = '';
setInterval(() => {
  const due = Math.floor(((performance.now() - start) / 1000) * Number(rate));
  let text = rest;
  while (count < due) text += 'tick ' + ++count + ' ' + 'x'.repeat(count % 100) + '\\n';
  const end = Math.max(0, text.length - 5);
  writeSync(fd, text.slice(0, end));
  rest = text.slice(end);
}, 20);
`;

/** Adds the blueprint `ticker` to the controller: a service that only writes log lines. */
export async function addTicker(cluster: Cluster): Promise<void> {
  await cluster.addBlueprint('ticker', {
    'blueprint.yaml': blueprint,
    'templates/ticker.mjs': program,
    'templates/ticker.service': unit,
  });
}

/** The lines that the ticker has written so far, in its file and the rotated ones. */
export async function writtenLines(node: Host): Promise<string[]> {
  return (await node.exec(`cat ${log}*`)).stdout.split('\n').filter(Boolean);
}

/** The first step of a rotation: the ticker keeps writing into the renamed file. */
export async function renameLog(node: Host): Promise<void> {
  await node.exec(`mv ${log} ${log}.$(date +%s)`);
}

/** The second step: the ticker opens a new file. */
export async function reopenLog(node: Host): Promise<void> {
  await node.exec('systemctl kill --signal=HUP ticker');
}

/** Ends the writing. */
export async function stopTicker(node: Host): Promise<void> {
  await node.exec('systemctl stop ticker');
}

/** All lines of a node's service `ticks` on the controller, from as many searches as needed. */
export async function foundLines(
  session: Pick<ConsoleSession, 'get'>,
  node: Host,
  since: number,
  until: number,
): Promise<LogLine[]> {
  const query = `logs?node=${node.name}&service=ticks&since=${since}&until=${until}&limit=10000`;
  const { lines, truncated, missing } = await session.get<{
    lines: LogLine[];
    truncated: boolean;
    missing?: string[];
  }>(query);
  if (missing !== undefined) throw new Error(`the search lacks the lines of ${missing}`);
  if (!truncated) return lines;
  if (since === until) throw new Error(`more lines at ${since} than one search gives`);
  const middle = Math.floor((since + until) / 2);
  return [
    ...(await foundLines(session, node, since, middle)),
    ...(await foundLines(session, node, middle + 1, until)),
  ];
}
