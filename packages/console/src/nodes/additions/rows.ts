import type { NewHost, NewHostProxy } from '@shoal/common';
import { cleanHost, cleanText } from '@shoal/common/words';
import { saveDraft } from '../../data/drafts/drafts.js';
import { blankSecrets } from '../../data/drafts/secret-text.js';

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

export type TypedProxy = Readonly<Record<keyof NewHostProxy, string>>;

/** The content of the form. */
export interface HostsInput {
  readonly rows: readonly HostRow[];
  readonly proxy: TypedProxy;
}

export const hostsKey = 'hosts';

/** The row that shows a host. */
export function rowOf({ name = '', host, user = '', port, site = '', ...more }: NewHost): HostRow {
  return { name, host, user, port: String(port ?? ''), site, more };
}

/** A row to follow `last`, with its user, port and site. */
export function nextRow(last?: HostRow): HostRow {
  return { user: '', port: '', site: '', ...last, name: '', host: '', more: {} };
}

/** Whether the row names a host. */
export const isFilled = ({ name, host }: HostRow): boolean => cleanText(name + host) !== '';

/** Leaves out empty fields. Without an address, the name is the address. */
export function hostOf({ more, ...row }: HostRow): NewHost {
  const texts = { name: cleanHost(row.name), user: cleanText(row.user), site: cleanText(row.site) };
  return {
    host: cleanHost(row.host) || texts.name,
    ...Object.fromEntries(Object.entries(texts).filter(([, text]) => text !== '')),
    ...(row.port === '' ? {} : { port: Number(row.port) }),
    ...more,
  };
}

/** Undefined if all its fields are empty. */
export function proxyOf({ url, user, password, except }: TypedProxy): NewHostProxy | undefined {
  if (url + user + password + except === '') return undefined;
  return {
    url,
    ...(user && { user }),
    ...(password && { password }),
    ...(except && { except: except.split(/[,\s]+/).filter(Boolean) }),
  };
}

export function hostsInput(rows: readonly HostRow[] = [nextRow()]): HostsInput {
  return { rows, proxy: { url: '', user: '', password: '', except: '' } };
}

/** Fingerprints stay: they only look like secrets. */
export function withoutSecrets({ rows, proxy }: HostsInput): HostsInput {
  return {
    rows: rows.map((row) => ({ ...blankSecrets(row), more: row.more })),
    proxy: blankSecrets({ ...proxy, password: '' }),
  };
}

/** Fills in the form for its next visit. */
export function saveRows(rows: readonly HostRow[]): void {
  const value = hostsInput(rows);
  saveDraft(hostsKey, { value, stored: value, isPartial: false });
}
