import type { Timestamp } from '../numbers.js';
import type { QuotedFailure } from './coded-text.js';

/** What a notice is about. */
export interface NoticeSubject {
  readonly kind:
    | 'certificate'
    | 'controller'
    | 'git'
    | 'gossip-key'
    | 'license'
    | 'network'
    | 'node'
    | 'protection'
    | 'rollout'
    | 'secret'
    | 'service'
    | 'signing-key';
  readonly name: string;
}

/** Something that a person can do about a notice. */
export interface NoticeAction {
  /** Stable, for programs. */
  readonly code: string;
  /** A request without a full stop: `Install a new license`. */
  readonly text: string;
  /** The command that does it. */
  readonly command: string;
  /** The page of the console that does it; null if there is none. */
  readonly link: string | null;
}

/** A text such as `Node a is down, since 2026-01-02 03:04 UTC. Revision 2 was rolled out before`, without the time. */
export interface TextParts {
  /** `Node a is down` */
  readonly what: string;
  /** `Revision 2 was rolled out before`; may be empty. */
  readonly more: string;
}

/** A message to people. Programs should use the other fields, never `text`: its wording may change. */
export interface Notice {
  /** Stable, for programs: `node-drifted`. */
  readonly code: string;
  /** `critical`: something that should be in force is not. */
  readonly severity: 'info' | 'warning' | 'critical';
  readonly subject: NoticeSubject;
  /** One or more sentences; the last one has no full stop. */
  readonly text: string;
  /** For texts that say since when (`at`): the rest, so that the time can be shown in another time zone. */
  readonly parts?: TextParts;
  /** The time that it is about, such as the expiry of a license; null if there is none. */
  readonly at: Timestamp | null;
  readonly actions: readonly NoticeAction[];
  /** Only beside `causes`: it repeats one of them, or reports its effect. Absent: no. */
  readonly isExplained?: boolean;
  /** Absent: the text quotes none, or it has no codes. */
  readonly failure?: QuotedFailure;
}
