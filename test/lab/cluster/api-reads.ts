import type { OperationDescription, TokenView } from '@shoal/common';

/** Every value that the API returned, by operation and path: `node.list.nodes.0.name`. */
export type Reads = ReadonlyMap<string, unknown>;

const route = 'GET /api/v1';

function* leavesOf(path: string, value: unknown): Generator<[string, unknown]> {
  if (typeof value !== 'object' || value === null) yield [path, value];
  else for (const [key, inner] of Object.entries(value)) yield* leavesOf(`${path}.${key}`, inner);
}

/**
 * Calls every GET route that isn't a stream. A refusal is recorded as `OPERATION.httpError`.
 * @param inputs by operation
 */
export async function readEverything(
  api: string,
  cookie: string,
  inputs: Readonly<Record<string, Record<string, string>>>,
): Promise<Reads> {
  const get = (path: string) => fetch(`${api}${path}`, { headers: { cookie, connection: 'close' } });
  const { operations } = (await (await get('/operations')).json()) as { operations: OperationDescription[] };
  const leaves: [string, unknown][] = [];
  for (const { name: operation, http, stream } of operations) {
    if (stream || !http.startsWith(route)) continue;
    const { name = '', ...query } = inputs[operation] ?? {};
    const response = await get(
      `${http.slice(route.length).replace(/:name|:service/, name)}?${new URLSearchParams(query)}`,
    );
    const body = (await response.json()) as { tokens?: TokenView[] };
    // Adding a controller creates one.
    body.tokens &&= body.tokens.filter((token) => token.for !== 'controller');
    leaves.push(
      ...(response.ok ? leavesOf(operation, body) : leavesOf(`${operation}.httpError`, response.status)),
    );
  }
  return new Map(leaves);
}

/** The values that differ, except those whose path matches a pattern. */
export function differences(before: Reads, after: Reads, expected: readonly RegExp[]): string[] {
  return [...new Set([...before.keys(), ...after.keys()])]
    .filter((path) => before.get(path) !== after.get(path) && !expected.some((pattern) => pattern.test(path)))
    .map((path) => `${path}: ${before.get(path)} -> ${after.get(path)}`);
}
