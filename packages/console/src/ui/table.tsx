import type { ComponentChildren, JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { useScrolledRows } from '../data/lib/use-scrolled-rows.js';

/** A column of a table. */
export interface Column<Row> {
  readonly heading: string;
  /** Shown when hovering over the heading. */
  readonly title?: string;
  readonly cell: (row: Row) => ComponentChildren;
  /**
   * `name` is the heading of its row. In cards, `status` is in the corner and `text` has no label. `actions`
   * has a heading only for screen readers. `number` is aligned to the right. Default: a value with its label.
   */
  readonly kind?: 'name' | 'status' | 'actions' | 'number' | 'text';
  readonly class?: string | ((row: Row) => string);
}

/** Rows with a heading of their own. */
export interface RowGroup<Row> {
  /** undefined: no heading. */
  readonly heading?: string;
  readonly rows: readonly Row[];
}

interface TableProps<Row> {
  /** For screen readers only. */
  readonly caption: string;
  readonly columns: readonly Column<Row>[];
  readonly rowKey: (row: Row) => string | number;
  /** The node that a row is about, for `data-node`. */
  readonly nodeOf?: (row: Row) => string;
  /** Further attributes of a row. */
  readonly dataOf?: (row: Row) => Readonly<Record<`data-${string}`, string>>;
}

/** A table, or one card per row on narrow screens. */
export function Table<Row>({ rows, ...props }: TableProps<Row> & { rows: readonly Row[] }): JSX.Element {
  return <GroupedTable {...props} groups={[{ rows }]} />;
}

/** A table that may have hundreds of rows. They are added as the user scrolls to them. */
export function LongTable<Row>({ rows, ...props }: TableProps<Row> & { rows: readonly Row[] }): JSX.Element {
  const { shown, rest } = useScrolledRows(rows.length, props.caption);
  return (
    <>
      <Table {...props} rows={rows.slice(0, shown)} />
      {shown < rows.length && <div ref={rest} class="rows-below" style={{ '--rows': rows.length - shown }} />}
    </>
  );
}

/** A table whose rows are in groups. */
export function GroupedTable<Row>(
  props: TableProps<Row> & { groups: readonly RowGroup<Row>[] },
): JSX.Element {
  const { caption, columns, groups, rowKey, nodeOf, dataOf } = props;
  return (
    <div class="table-frame">
      <table class="table cards">
        <caption class="visually-hidden">{caption}</caption>
        <thead>
          <tr>
            {columns.map(({ heading, title, kind }) => (
              <th
                key={heading}
                scope="col"
                title={title}
                class={kind === 'number' ? 'cell-number' : undefined}
              >
                {kind === 'actions' ? <span class="visually-hidden">{heading}</span> : heading}
              </th>
            ))}
          </tr>
        </thead>
        {groups.map(({ heading, rows }) => (
          <tbody key={heading ?? ''}>
            {heading !== undefined && (
              <tr class="group-head">
                <th scope="rowgroup" colSpan={columns.length}>
                  {heading}
                </th>
              </tr>
            )}
            {rows.map((row) => (
              <TableRow
                key={rowKey(row)}
                row={row}
                columns={columns}
                data={{ 'data-node': nodeOf?.(row), ...dataOf?.(row) }}
              />
            ))}
          </tbody>
        ))}
      </table>
    </div>
  );
}

interface TableRowProps<Row> {
  readonly row: Row;
  readonly columns: readonly Column<Row>[];
  /** Attributes that follow from `row`. */
  readonly data: Readonly<Record<`data-${string}`, string | undefined>>;
}

/** One row. It is only drawn again if it has changed: there can be hundreds. */
function TableRow<Row>({ row, columns, data }: TableRowProps<Row>): JSX.Element {
  return useMemo(
    () => (
      <tr {...data}>
        {columns.map((column) => (
          <Cell key={column.heading} column={column} row={row} />
        ))}
      </tr>
    ),
    [row, columns],
  );
}

function Cell<Row>({ column, row }: { column: Column<Row>; row: Row }): JSX.Element {
  const { kind, heading, cell } = column;
  if (kind === 'name') return <th scope="row">{cell(row)}</th>;
  const own = typeof column.class === 'function' ? column.class(row) : column.class;
  const isLabeled = kind === undefined || kind === 'number';
  const classes = [kind === undefined || kind === 'text' ? '' : `cell-${kind}`, own ?? '']
    .filter((name) => name !== '')
    .join(' ');
  return (
    <td data-label={isLabeled ? heading : undefined} class={classes === '' ? undefined : classes}>
      {cell(row)}
    </td>
  );
}
