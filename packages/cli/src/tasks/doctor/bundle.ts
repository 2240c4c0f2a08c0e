import { execFile } from 'node:child_process';
import { arch, freemem, hostname, loadavg, release, totalmem, type, uptime } from 'node:os';
import { promisify } from 'node:util';
import { messageOf, version } from '@shoal/common';
import type { Examination } from './check.js';
import { redactorFor, withoutSecrets } from './secrets.js';

const logLines = 2000;

/** The newest records of a unit's journal, or why they can't be read. */
async function journalOf(unit: string): Promise<unknown> {
  try {
    const args = ['--unit', unit, '--lines', String(logLines), '--output', 'cat', '--no-pager'];
    const { stdout } = await promisify(execFile)('journalctl', args, {
      timeout: 30_000,
      maxBuffer: 128 * 1024 * 1024,
    });
    return logRecords(stdout);
  } catch (thrown) {
    return `The journal can't be read: ${messageOf(thrown)}`;
  }
}

/** Parses JSON lines. Other lines stay together as text, so that secrets of several lines are recognized. */
export function logRecords(log: string): unknown[] {
  return log
    .split(/^(\{.*\})$/m)
    .filter((part) => part.trim() !== '')
    .map((part) => {
      try {
        return JSON.parse(part);
      } catch {
        return part.trim();
      }
    });
}

/** The text of a support bundle: one JSON document that its sender can read first. */
export async function supportBundle(examinations: readonly Examination[]): Promise<string> {
  const bundle: Record<string, unknown> = {
    createdAt: new Date().toISOString(),
    version,
    host: {
      name: hostname(),
      system: `${type()} ${release()} ${arch()}`,
      node: process.version,
      uptimeSeconds: uptime(),
      load: loadavg(),
      memory: { totalBytes: totalmem(), freeBytes: freemem() },
    },
  };
  for (const { scope, checks, details } of examinations) {
    bundle[scope] = {
      checks,
      ...details,
      log: scope === 'cluster' ? undefined : await journalOf(`shoal-${scope}`),
    };
  }
  return withoutSecrets(bundle, await redactorFor(examinations.map(({ details }) => details?.config)));
}
