import type { Integer } from '../../base/numbers.js';

/** A report that a service's blueprint offers. */
export interface ReportSummary {
  readonly name: string;
  readonly description: string;
}

/** A cell of a report. */
export type ReportValue = string | number | boolean | null;

/** The cells of a row by column. If `problem` has a value, the row needs attention. */
export type ReportValues = Readonly<Record<string, ReportValue>>;

/** A report as the nodes have just made it. */
export interface ReportView extends ReportSummary {
  readonly service: string;
  /** `each`: every node reported on itself. `one`: one node reported on all. */
  readonly from: 'each' | 'one';
  readonly columns: readonly string[];
  readonly rows: readonly { readonly node: string; readonly values: ReportValues }[];
  /** Nodes that couldn't make the report. With `one`, it is empty if another node could. */
  readonly failures: readonly { readonly node: string; readonly reason: string }[];
  /** Rows beyond the limit of 1,000. */
  readonly omittedRows: Integer;
  /** Nodes beyond the limit of 50, which weren't asked. */
  readonly omittedNodes: Integer;
}
