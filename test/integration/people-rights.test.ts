// Every operation, for every role and scope, as the table in docs/reference/api.md says.
import type { OperationDescription, OperationOutput, Rights } from '@shoal/common';
import { loggedIn } from '@shoal/controller/testing/callers';
import { admin, type Cell, cells, markOf, twoSites } from '@shoal/controller/testing/two-sites';
import t from 'tap';
import { temporaryDirectory } from '../demo.js';
import { type Case, cases } from './rights-cases.js';
import { type DocumentedRow, documentedRows, includes, isAllowed } from './rights-table.js';
import {
  type Answer,
  grpcTransport,
  restTransport,
  type Transport,
  typedTransport,
} from './rights-transports.js';

const scopes = {
  site: { sites: ['berlin'] },
  service: { services: ['web'] },
  both: { sites: ['berlin'], services: ['web'] },
};
/** Inside all scopes, at another site, and another service. */
const targets = cells.slice(0, 3);
const allVariants = [
  ['http', 'cookie'],
  ['http', 'token'],
  ['grpc', 'certificate'],
  ['grpc', 'token'],
] as const;
/** All of them take too long for `npm test`. people-transports.test.ts and api-rights.test.ts ask for the others. */
const { search } = new URL(import.meta.url);
const isTyped = search === '?typed-methods';
const variants =
  search === '?all-transports' ? allVariants : isTyped ? allVariants.slice(2) : allVariants.slice(0, 1);
const everyone: readonly (readonly [string, Rights])[] = [
  ...(['viewer', 'operator'] as const).flatMap((role) => [
    [role, { role }] as const,
    ...Object.entries(scopes).map(([kind, scope]) => [`${role}-${kind}`, { role, scope }] as const),
  ]),
  ['boss', { role: 'admin' }],
];

/** A user or a token at one transport. */
interface Caller {
  /** As in the audit log. */
  readonly name: string;
  readonly rights: Rights;
  readonly via: (typeof variants)[number][0];
  readonly by: (typeof variants)[number][1];
  readonly headers: Record<string, string>;
  transport: Transport;
  logInAgain(): Promise<void>;
}

// No case needs the built-in blueprints, which the controller would read again for each plan.
process.env['SHOAL_BLUEPRINTS'] = await temporaryDirectory(t);
const world = await twoSites(t);
const { controller } = world;
const rows = new Map(documentedRows().map((row) => [row.name, row]));
const callers: Caller[] = [];
for (const [name, rights] of everyone)
  for (const [via, by] of variants) callers.push(await callerOf(`${name}-${via}`, rights, via, by));
const reader = await callerOf('reader', { role: 'admin' }, 'http', 'token');
t.teardown(() => {
  for (const { transport } of [...callers, reader]) transport.close();
});
const { operations } = await asAdmin('operations.list', {});
const counts = { succeeded: 0, passed: 0, filtered: 0 };
/** `actor door operation` of each refusal. */
const refusals: string[] = [];

async function callerOf(name: string, rights: Rights, via: Caller['via'], by: Caller['by']): Promise<Caller> {
  const { http, grpc } = controller.addresses;
  const token =
    by === 'token' ? (await controller.parts.apiTokens.create({ name, ...rights }, admin)).token : undefined;
  const headers: Record<string, string> = {};
  const open = async (): Promise<Transport> => {
    const { cookie, certificate } = await loggedIn(controller, name, rights);
    Object.assign(
      headers,
      token === undefined
        ? { cookie: `shoal_session=${cookie}`, 'x-shoal-csrf': '1' }
        : { authorization: `Bearer ${token}` },
    );
    return via === 'http'
      ? restTransport(http, headers)
      : (isTyped ? typedTransport : grpcTransport)(grpc, certificate, token);
  };
  return {
    name: token === undefined ? name : `token:${name}`,
    rights,
    via,
    by,
    headers,
    transport: await open(),
    async logInAgain(this: Caller) {
      this.transport.close();
      this.transport = await open();
    },
  };
}

async function asAdmin<N extends 'operations.list' | 'audit.list'>(
  name: N,
  input: Record<string, unknown>,
): Promise<OperationOutput<N>> {
  const answer = await reader.transport.ask({ row: rows.get(name) as DocumentedRow, input });
  if (answer.error !== undefined) throw new Error(answer.error.message);
  return answer.outputs[0] as OperationOutput<N>;
}

/** The marks of the services inside or outside the caller's scope, and whether the outputs contain each. */
function marks({ rights }: Caller, inside: boolean, outputs: readonly unknown[]): boolean[] {
  const text = JSON.stringify(outputs);
  return cells.filter((cell) => includes(rights, cell) === inside).map((cell) => text.includes(markOf(cell)));
}

/** What is wrong with the answer to an allowed request. */
function faultOf(
  { error, outputs }: Answer,
  caller: Caller,
  { fails }: Case,
  isComplete: boolean,
): string | undefined {
  if (error !== undefined) {
    counts.passed += 1;
    const isExpected =
      !['permission_denied', 'unauthenticated'].includes(error.code) && fails?.test(error.reason ?? '');
    return isExpected ? undefined : `${error.code}, ${error.reason}: ${error.message}`;
  }
  counts.succeeded += 1;
  if (marks(caller, false, outputs).includes(true)) return 'returned something outside the scope';
  if (!isComplete) return undefined;
  if (caller.rights.scope !== undefined) counts.filtered += 1;
  return marks(caller, true, outputs).includes(false) ? 'left out something inside the scope' : undefined;
}

/** The target as far as the request names it: the rest is taken to be inside the scopes. */
function namedPart(target: Cell, { names }: Case): Cell {
  return {
    ...target,
    ...(names === 'node' ? { service: 'web' } : {}),
    ...(names === 'service' ? { site: 'berlin' } : {}),
    ...(names === 'whole service' ? { site: 'paris' } : {}),
  };
}

function refusalFault({ error }: Answer, { name, via }: Caller, operation: string): string | undefined {
  refusals.push(`${name} ${via} ${operation}`);
  return error?.code === 'permission_denied' ? undefined : `not refused (${error?.reason ?? 'ok'})`;
}

/** Lets every caller try an operation, and returns what went wrong. */
async function tryAll(
  row: DocumentedRow,
  { stream, changes }: OperationDescription,
  one: Case,
  target?: Cell,
): Promise<string[]> {
  const faults: [Caller, string | undefined][] = [];
  const isComplete = one.reports === true && target === undefined;
  const named = target && namedPart(target, one);
  const prepare = async () => (target === undefined ? one.input : await one.aim?.(target, world)) ?? {};
  let input = await prepare();
  const ask = (caller: Caller): Promise<Answer> => {
    const isEnough = (outputs: readonly unknown[]) =>
      !isComplete || !marks(caller, true, outputs).includes(false);
    return caller.transport.ask({ row, input, ...(stream ? { isEnough } : {}) });
  };
  const allowed = callers.filter(({ rights, by }) => isAllowed(row, rights, by, named));
  await Promise.all(
    callers
      .filter((caller) => !allowed.includes(caller))
      .map(async (caller) => faults.push([caller, refusalFault(await ask(caller), caller, row.name)])),
  );
  for (const caller of allowed) {
    if (one.logsOut) await caller.logInAgain();
    const answer = await ask(caller);
    faults.push([caller, faultOf(answer, caller, one, isComplete)]);
    if (one.logsOut) await caller.logInAgain();
    if (changes && answer.error === undefined) input = await prepare();
  }
  const about = target === undefined ? '' : `, ${target.service} on ${target.node}`;
  return faults.flatMap(([{ name }, fault]) => (fault === undefined ? [] : `${name}${about}: ${fault}`));
}

t.test('the documented table, the cases and the controller have the same operations', async (t) => {
  t.same(
    Object.fromEntries(operations.map(({ name, role, http, scope }) => [name, `${role} ${http} ${scope}`])),
    Object.fromEntries(
      [...rows].map(([name, { role, method, path, rule }]) => [
        name,
        `${role} ${method} /api/v1${path} ${rule}`,
      ]),
    ),
  );
  t.same(
    operations
      .filter(({ name }) => (cases[name]?.input ?? cases[name]?.aim) === undefined)
      .map(({ name }) => name),
    [],
    'each has a case',
  );
  const checked = [...rows.values()].filter(({ rule }) => rule === 'checked' || rule === 'sites');
  t.same(
    checked.filter(({ name }) => cases[name]?.aim === undefined),
    [],
    'changes are tried inside and outside',
  );
  await t.rejects(
    controller.parts.apiTokens.create({ name: 'scoped', role: 'admin', scope: scopes.site }, admin),
    { code: 'invalid_input', message: /can't be limited/ },
    'admins have no scope',
  );
});

t.test('/metrics needs the whole cluster', async (t) => {
  for (const { name, rights, headers } of callers.filter(({ via }) => via === 'http')) {
    const response = await fetch(`http://${controller.addresses.http}/metrics`, { headers });
    await response.text();
    t.equal(response.status, rights.scope === undefined ? 200 : 403, name);
    if (!response.ok) refusals.push(`${name} http metrics`);
  }
});

for (const [name, one] of Object.entries(cases)) {
  t.test(name, async (t) => {
    const row = rows.get(name);
    const operation = operations.find((known) => known.name === name);
    if (row === undefined || operation === undefined) throw new Error(`${name} is unknown or not documented`);
    const faults = one.input === undefined ? [] : await tryAll(row, operation, one);
    for (const target of one.aim === undefined ? [] : targets)
      faults.push(...(await tryAll(row, operation, one, target)));
    t.same(faults, []);
  });
}

t.test('every refusal is in the audit log', async (t) => {
  const balance = new Map<string, number>();
  const add = (key: string, count: number) => balance.set(key, (balance.get(key) ?? 0) + count);
  for (const refusal of refusals) add(refusal, 1);
  let before: string | undefined;
  do {
    const { entries, next } = await asAdmin('audit.list', { limit: 1000, before });
    for (const { actor, door, operation, outcome } of entries)
      if (outcome.startsWith('permission_denied')) add(`${actor} ${door} ${operation}`, -1);
    before = next;
  } while (before !== undefined);
  t.same(
    [...balance].filter(([, count]) => count !== 0),
    [],
    'exactly once',
  );
  const { succeeded, passed, filtered } = counts;
  t.comment(
    `rights: ${operations.length} operations, ${everyone.length} roles and scopes, ${variants.length} transports: ${succeeded + passed + refusals.length} requests`,
  );
  t.comment(
    `rights: ${refusals.length} refused and audited; ${succeeded} succeeded (${filtered} compared with all data of their scope); ${passed} allowed, with an expected error`,
  );
});
