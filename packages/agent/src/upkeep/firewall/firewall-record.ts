import { type Exposures, type FirewallPolicy, readIfExists, type Visitor } from '@shoal/common';
import { writeMirrored } from '../../host/mirrored-file.js';
import type { FoundPort } from './listeners.js';

/** What the firewall keeps over restarts of the agent. */
export interface FirewallRecord {
  readonly policy: FirewallPolicy;
  /** Of the policy as it was received. Empty: none was. */
  readonly digest: string;
  /** How long the rules of each recording service have been watched, ms. A host that is off sees no clients. */
  readonly recordedMs: Readonly<Record<string, number>>;
  readonly visitors: readonly Visitor[];
  readonly found: readonly FoundPort[];
  /** A standalone host keeps them in place of a controller. */
  readonly exposures?: Exposures;
}

export const noRecord: FirewallRecord = {
  policy: { services: [], nodes: {} },
  digest: '',
  recordedMs: {},
  visitors: [],
  found: [],
};

/** Recording times are stored and reported in steps of this length, ms. */
export const recordingStepMs = 600_000;

export async function readRecord(path: string): Promise<FirewallRecord> {
  const text = await readIfExists(path);
  return text === undefined ? noRecord : (JSON.parse(text) as FirewallRecord);
}

export function writeRecord(path: string, record: FirewallRecord): Promise<void> {
  return writeMirrored(path, record);
}
