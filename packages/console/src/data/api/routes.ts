import type { OperationDescription, OperationName } from '@shoal/common';
import { requestJson } from './http.js';

/** Lists the addresses of all operations. */
const tableAddress = '/api/v1/operations';

let table: Promise<ReadonlyMap<string, OperationDescription>> | undefined;

/** The controller's table of operations, loaded once. */
export function operationTable(): Promise<ReadonlyMap<string, OperationDescription>> {
  table ??= requestJson<{ operations: readonly OperationDescription[] }>('GET', tableAddress).then(
    ({ operations }) => new Map(operations.map((operation) => [operation.name, operation])),
  );
  table.catch(() => {
    table = undefined;
  });
  return table;
}

/** Method, address and body of a call. */
export interface Call {
  readonly method: string;
  readonly path: string;
  readonly body: Readonly<Record<string, unknown>> | undefined;
}

/** The request for an operation, with `input` in its path, query or body. */
export async function route(name: OperationName, input: object): Promise<Call> {
  const operation = (await operationTable()).get(name);
  if (operation === undefined) throw new Error(`The controller has no operation ${name}. Reload the page.`);
  return placeInput(operation.http, input);
}

/**
 * Fills in an address such as `GET /api/v1/nodes/{name}` or `.../:name`. Other input goes into the query of a
 * GET or DELETE, and into the body of other methods.
 */
export function placeInput(http: string, input: object): Call {
  const [method = 'GET', template = ''] = http.split(' ');
  const left = new Map(Object.entries(input).filter(([, value]) => value !== undefined));
  const path = template.replaceAll(/\{(\w+)\}|:(\w+)/g, (_, braced?: string, colon?: string) => {
    const key = braced ?? colon ?? '';
    const value = left.get(key);
    left.delete(key);
    return encodeURIComponent(String(value ?? ''));
  });
  if (method !== 'GET' && method !== 'DELETE') return { method, path, body: Object.fromEntries(left) };
  const query = new URLSearchParams();
  for (const [key, value] of left) {
    for (const item of Array.isArray(value) ? value : [value]) query.append(key, String(item));
  }
  return { method, path: query.size === 0 ? path : `${path}?${query}`, body: undefined };
}

/** Reloads the table at the next call: another user may have another one. */
export function forgetOperations(): void {
  table = undefined;
}
