import type { NewHost } from '@shoal/common';

/** A row of the form, as typed. */
export interface HostRow {
  readonly name: string;
  readonly host: string;
  readonly user: string;
  readonly port: string;
  readonly site: string;
  /** From a list. The form has no field for it. */
  readonly more: Pick<NewHost, 'fingerprint'>;
}

const storageKey = 'shoal-new-hosts';

/** The row that shows a host. */
export function rowOf({ name = '', host, user = '', port, site = '', ...more }: NewHost): HostRow {
  return { name, host, user, port: String(port ?? ''), site, more };
}

/** A row to follow `last`, with its user, port and site. */
export function nextRow(last?: HostRow): HostRow {
  return { user: '', port: '', site: '', ...last, name: '', host: '', more: {} };
}

/** Whether the row names a host. */
export const isFilled = ({ name, host }: HostRow): boolean => `${name}${host}`.trim() !== '';

/** Leaves out empty fields. Without an address, the name is the address. */
export function hostOf({ more, port, ...texts }: HostRow): NewHost {
  const given = Object.entries(texts).flatMap(([field, text]) =>
    text.trim() === '' ? [] : [[field, text.trim()]],
  );
  return {
    host: texts.name.trim(),
    ...Object.fromEntries(given),
    ...(port === '' ? {} : { port: Number(port) }),
    ...more,
  };
}

/** The rows that this browser tab had before a reload; at least one. */
export function savedRows(): readonly HostRow[] {
  try {
    const rows = JSON.parse(sessionStorage.getItem(storageKey) ?? '[]') as HostRow[];
    return rows.length > 0 ? rows : [nextRow()];
  } catch {
    return [nextRow()];
  }
}

/** Keeps rows for `savedRows`. */
export function saveRows(rows: readonly HostRow[]): void {
  try {
    sessionStorage.setItem(storageKey, JSON.stringify(rows));
  } catch {
    // The form also works where storage is turned off.
  }
}
