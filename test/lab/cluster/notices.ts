import { noticeText, type StatusView } from '@shoal/common';
import type { Cluster } from './cluster.js';

const waitOptions = { timeoutMs: 150_000, intervalMs: 2000 };

async function notices(cluster: Cluster): Promise<string[]> {
  return (await cluster.ask<StatusView>('status')).notices.map(noticeText);
}

/** Waits until `shoal status` has a matching notice, and returns it with its remedy. */
export function noticeAppears(cluster: Cluster, text: RegExp): Promise<string> {
  const find = async () => (await notices(cluster)).find((notice) => text.test(notice));
  return cluster.lab.waitFor(find, { ...waitOptions, what: `the notice ${text}` });
}

/** Waits until `shoal status` has no matching notice. */
export async function noticeEnds(cluster: Cluster, text: RegExp): Promise<void> {
  const isGone = async () => !(await notices(cluster)).some((notice) => text.test(notice));
  await cluster.lab.waitFor(isGone, { ...waitOptions, what: `the end of the notice ${text}` });
}
