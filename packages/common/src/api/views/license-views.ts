import type { Notice, NoticeAction } from '../../base/errors/notice.js';
import type { Integer, Timestamp } from '../../base/numbers.js';
import type { LeaseState } from '../../license/lease/lease.js';
import type { LicenseLimits, LicenseRefusal, LicenseState } from '../../license/license.js';
import type { Tier } from '../../license/tiers.js';

/** A limit and how much of it is used. */
export interface LimitUseView {
  /** Null: no limit. */
  readonly limit: Integer | null;
  readonly used: Integer;
  /** Further locations that don't count, because they have only voters or wait for one. Absent: none. */
  readonly uncounted?: Integer;
}

/** What a license contains, in short. */
export interface LicenseSummaryView {
  readonly licenseId: string;
  readonly customer: string;
  readonly vendor: string;
  readonly tier: Tier;
  readonly notBefore: Timestamp;
  readonly expiresAt: Timestamp;
  /** End of the grace period; the same as `expiresAt` if there is none. */
  readonly graceEndsAt: Timestamp;
}

/** A license that isn't in force, and why. */
export interface LicenseProblemView {
  /** `installed`, or the path of the file. */
  readonly source: string;
  /** From the license if its signature is valid, otherwise from `known`; null if unknown. */
  readonly licenseId: string | null;
  /**
   * What the controller stored when the license was installed, or what was last in force from this file. It
   * helps to recognize a license and allows nothing. Null if neither exists.
   */
  readonly known: LicenseSummaryView | null;
  /** `superseded`: the license is valid, but another one always takes precedence. The message names it. */
  readonly reason: LicenseRefusal | 'unreadable' | 'superseded';
  readonly message: string;
  /** What to do: a sentence without its full stop. Empty if `actions` are enough. */
  readonly advice: string;
  readonly actions: readonly NoticeAction[];
  /** `advice` and `actions` as one text; may be empty. */
  readonly hint: string;
}

/** A license that will take effect later. */
export interface NextLicenseView extends LicenseSummaryView {
  /** `installed`, or the path of the file. */
  readonly source: string;
  readonly limits: LicenseLimits & { readonly sites: Integer | null; readonly nodes: Integer | null };
  /** When it takes effect. */
  readonly countsFrom: Timestamp;
  /** Says when and why, to be shown after the name of the license. */
  readonly message: string;
}

/** Something about the license that needs attention. */
export interface LicenseWarningView extends Notice {
  readonly severity: 'warning' | 'critical';
  /** `text` and `actions` as one text, without the last full stop. */
  readonly message: string;
}

/** The cluster's license: limits, current use and expiry. Without a license, the limits of the free tier. */
export interface LicenseView {
  /** The tier in force; `free` if no license is. */
  readonly tier: Tier;
  /**
   * The license in force, or the last one if it expired. Null if there is none or it was refused: see
   * `problems`.
   */
  readonly licenseId: string | null;
  readonly vendor: string | null;
  readonly customer: string | null;
  /** `none`: there is no license; `refused`: there are licenses, but none can be used. */
  readonly status: LicenseState | 'none' | 'refused';
  readonly expiresAt: Timestamp | null;
  readonly graceEndsAt: Timestamp | null;
  readonly limits: {
    readonly sites: LimitUseView;
    readonly nodes: LimitUseView;
    readonly features: readonly string[];
    /** Limits that are rendered into services, per node and service. */
    readonly service: Readonly<Record<string, number>>;
  };
  /** How long a lease granted now is valid, in milliseconds. */
  readonly leaseMs: Integer;
  /** Licenses that take effect later, in this order. Every other license is in force or in `problems`. */
  readonly next: readonly NextLicenseView[];
  /**
   * The time on the free tier between the end of one license and the start of the next; null if there is
   * none.
   */
  readonly gap: { readonly from: Timestamp; readonly until: Timestamp } | null;
  /** Until when licenses are in force without a gap; null if none is in force now. */
  readonly coveredUntil: Timestamp | null;
  readonly problems: readonly LicenseProblemView[];
  /** Sorted by urgency. */
  readonly warnings: readonly LicenseWarningView[];
}

/** What happens to a license that is installed. */
export interface LicenseOutcome {
  readonly licenseId: string;
  /** When it takes effect. `never`: not as long as the other licenses exist. */
  readonly counts: 'now' | 'later' | 'never';
  /** Null: never. */
  readonly from: Timestamp | null;
  /** The same as a sentence without its full stop. */
  readonly message: string;
}

/** The license after the installation of another one. */
export interface InstalledLicenseView extends LicenseView {
  readonly outcome: LicenseOutcome;
}

/** A change of the license. */
export interface LicenseChange {
  /** `took-over`: the next license took effect; `ended`: the license expired, or its grace period ended. */
  readonly change: 'installed' | 'removed' | 'took-over' | 'refused' | 'ended';
  /** Null if a refused license has no known id. */
  readonly licenseId: string | null;
}

/** A node's lease, as last reported by its agent. */
export interface NodeLeaseView {
  readonly tier: Tier;
  readonly state: LeaseState;
  /** Null if it has none. */
  readonly expiresAt: Timestamp | null;
}
