import type { NodeReport__Output, UpdatesView } from '@shoal/common';

/** A host's updates, and the last request for a check that it has answered. */
export interface UpdateReport {
  readonly found: UpdatesView;
  readonly request: number;
}

const short = (text: string): string => text.slice(0, 500);
const few = (names: readonly string[]): string[] => names.slice(0, 10).map(short);

/** The `updates` part of a node's state. A restarted agent hasn't checked yet, so the last result is kept. */
export function updatesOf(
  { updates }: NodeReport__Output,
  known: UpdateReport | undefined,
): { readonly updates?: UpdateReport } {
  if (updates == null) return known === undefined ? {} : { updates: known };
  const { checkedAtMs: checkedAt, security, other, packages, pinned, reboot, error, request } = updates;
  const texts = { packages: few(packages), pinned: few(pinned), reboot: short(reboot), error: short(error) };
  return { updates: { request, found: { checkedAt, security, other, ...texts } } };
}
