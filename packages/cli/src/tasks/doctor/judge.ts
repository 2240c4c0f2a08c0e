import {
  type ClockSample,
  clockHint,
  clockLead,
  clockOffsetLimitMs,
  clockOffsetText,
  type DiskSpace,
  diskLevel,
  formatBytes,
  timeLeft,
} from '@shoal/common';
import { type Check, ok, problem, skipped, warning } from './check.js';

/** Compares this host's clock with the controller's. */
export function judgeClock(sample: ClockSample | undefined): Check {
  if (sample === undefined) return skipped('clock', "The controller didn't report its time");
  const aheadMs = clockLead(sample);
  if (Math.abs(aheadMs) <= clockOffsetLimitMs)
    return ok('clock', "This host's clock agrees with the controller's");
  return warning('clock', `This host's clock is ${clockOffsetText(aheadMs)} the controller's`, clockHint);
}

/** Judges the file system of a data directory. */
export function judgeDisk(directory: string, space: DiskSpace | undefined): Check {
  if (space === undefined) return skipped('disk', `The free space for ${directory} is unknown`);
  const text = `${directory} has ${formatBytes(space.freeBytes)} of ${formatBytes(space.totalBytes)} free`;
  const level = diskLevel(space);
  if (level === 'ok') return ok('disk', text);
  const remedy = `Free some space. See what is used up: df -h ${directory}; df -i ${directory}`;
  return (level === 'full' ? problem : warning)('disk', text, remedy);
}

/** When a certificate is valid, ms since the epoch. */
export interface Validity {
  readonly from?: number;
  readonly until: number;
}

const soonMs = 7 * 86_400_000;

/** `what`: `This node's certificate`. `remedy`: how to get a new one. */
export function judgeCertificate(
  what: string,
  { from = 0, until }: Validity,
  now: number,
  remedy: string,
): Check {
  if (now < from) return problem('certificate', `${what} isn't valid yet`, clockHint);
  const text = `${what}: ${timeLeft(until, now)}`;
  if (until - now > soonMs) return ok('certificate', text);
  return (until > now ? warning : problem)('certificate', text, remedy);
}

/** Compares the version of a running process with that of this command. */
export function judgeVersion(what: string, running: string, own: string, remedy: string): Check {
  if (running === own) return ok('version', `${what} and this command are version ${own}`);
  return warning('version', `${what} is version ${running}, but this command is ${own}`, remedy);
}
