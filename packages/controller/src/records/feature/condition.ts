import type { CertificateUse, Notice, NoticeAction, NoticeSubject } from '@shoal/common';

/** Alert codes with their severities. `critical`: requests fail, or fewer servers than expected answer them. */
export type AlertCodes<Code extends string = string> = Readonly<Record<Code, Notice['severity']>>;

/** The cause of a fault with its effects, at one time. Texts have no full stop at their end. */
export interface Incident {
  /** The same while the fault stays in one place, even if its symptoms change. */
  readonly place: string;
  readonly severity: Notice['severity'];
  readonly what: string;
  readonly reason: string;
  /** Where it begins; null: nodes are lost. */
  readonly service: string | null;
  readonly nodes: readonly string[];
  /** All services that have it, or suffer from it. */
  readonly services: readonly string[];
  /** What visitors get. Empty: no harm is known. */
  readonly visitors: string;
  /** Requests fail, so that no silence of planned work covers it. */
  readonly isHarmful: boolean;
  /** The shares of failing requests at the cause, and of the visitors'. */
  readonly errorShares: { readonly own: number; readonly visitors: number };
  /** The texts of the conditions that it explains. */
  readonly consequences: readonly string[];
  readonly actions: readonly NoticeAction[];
}

/** Something that is wrong according to the latest measurements. */
export interface Condition<Code extends string = string> {
  readonly code: Code;
  readonly subject: NoticeSubject;
  /** What is wrong, without a full stop. Text from nodes is plain. */
  readonly text: string;
  /** Further sentences, the last one without a full stop. */
  readonly details?: string;
  /** The nodes that measured it. */
  readonly nodes: readonly string[];
  /** Nodes of the servers behind this service that cause it. Absent: none, or not all are in the cluster. */
  readonly backendNodes?: readonly string[];
  /** With `node-unhealthy` and `backend-down`: the services that fail. */
  readonly services?: readonly string[];
  /** The revision to restore, with `change-bad`. */
  readonly undo?: number;
  /** With `undo`, if only some services should return to it. */
  readonly undoCommand?: string;
  /** With `latency-high`: the usual p95 in seconds. With `client-errors-high`: the usual 2xx per second. */
  readonly usual?: number;
  /** With `errors-high`: the share of failing requests that `text` states. */
  readonly errorShare?: number;
  /** With `errors-high`: a route that used to work, and keeps failing. */
  readonly route?: string;
  /** The services that use a certificate, or don't confirm a signing key. */
  readonly usedBy?: readonly CertificateUse[];
  /** Of a certificate or license. `days`: the threshold that it has reached; 0: it has expired. */
  readonly expiry?: { readonly at: number; readonly days: number; readonly isImported?: boolean };
  /** The notice by which its feature already shows it. Receivers get this, and the status doesn't repeat it. */
  readonly notice?: Notice;
  /** Receivers get this in place of the condition and of all that it explains. */
  readonly incident?: Incident;
  /** It only stands for its `incident`, which the status shows as a cause. */
  readonly isOnlyIncident?: boolean;
  /** An incident explains it, so it isn't sent. */
  readonly isConsequence?: boolean;
}

/** Makes a notice an alert too. The stages of one problem share a `code`, so that none is sent as resolved. */
export function conditionOf<Code extends string>(code: Code, notice: Notice): Condition<Code> {
  return { code, subject: notice.subject, text: notice.text, nodes: [], notice };
}

/** Identifies the alert about a condition. */
export function keyOf({ code, subject }: Pick<Condition, 'code' | 'subject'>): string {
  return `${code} ${subject.kind} ${subject.name}`;
}
