import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { builtinBlueprintsDir, loadBlueprints, type OperationName, ShoalError } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { until } from '@shoal/common/testing/until';
import { builtinCluster } from '@shoal/controller/testing/fake-cluster';
import { callerOf } from '@shoal/controller/testing/operations';
import { admin } from '@shoal/controller/testing/two-sites';
import t, { type Test } from 'tap';
import { temporaryDirectory } from '../demo.js';
import { releasedCommits, releasedProgram } from './released-program.js';
import { ownBlueprintCases, referenceCases, type SpecCase } from './spec-cases.js';
import { startRole } from './start-role.js';

// Generated specs never cause an internal error, and what a release planned still plans. SHOAL_SEED generates others.

t.setTimeout(900_000);
const seed = Number(process.env['SHOAL_SEED'] ?? 1);
const builtin = (await loadBlueprints([builtinBlueprintsDir()])).list();
const cases = [...referenceCases(seed, builtin), ...ownBlueprintCases(seed, 150, builtin)];

type Call = (operation: OperationName, input: object) => Promise<unknown>;

/** Undefined if it succeeds. */
const errorOf = (answer: Promise<unknown>): Promise<ShoalError | undefined> =>
  answer.then(() => undefined, ShoalError.from);

async function prepare(call: Call): Promise<void> {
  await call('secret.set', { name: 'known', value: '/a-value' });
  await call('certificate.issue', { name: 'known', hosts: ['a.example', '*.internal'] });
}

/** Just before its case: one with a built-in name may replace that blueprint for specs without a version. */
async function addBlueprint(call: Call, { blueprint }: SpecCase): Promise<void> {
  if (blueprint) await call('blueprint.add', { files: { 'blueprint.yaml': JSON.stringify(blueprint) } });
}

/** Why this version refuses the plan of a case. */
const refusals = new Map<SpecCase, string>();

t.test('no spec causes an internal error, in its plan, its rollout or the status', async (t) => {
  const { controller, settled } = await builtinCluster(t, { a: 'default' });
  const rollOut = async (spec: string) =>
    settled((await callerOf(controller)(admin, 'spec.apply', { spec, confirmed: true })).revision);
  const call: Call = (operation, input) => callerOf(controller)(admin, operation, input as never);
  await prepare(call);
  const faults: string[] = [];
  let running = '';
  for (const one of cases) {
    const [first, spec] = one.specs;
    await addBlueprint(call, one);
    const check = async (what: string, answer: Promise<unknown>, mayRefuse = false) => {
      const error = await errorOf(answer);
      if (error !== undefined && (error.code === 'internal' || !mayRefuse))
        faults.push(`${one.title}: ${what}: ${error.cause ?? error.message}`);
      return error;
    };
    if (running !== first && !(await check('the first rollout', rollOut(first), true))) running = first;
    const refusal = await check('plan', call('spec.plan', { spec }), true);
    if (refusal !== undefined) refusals.set(one, refusal.message);
    if (refusal !== undefined || (await check('rollout', rollOut(spec)))) continue;
    // The next case of this blueprint is compared with this one, which is as good.
    const status = callerOf(controller)(admin, 'status.get', {});
    await check('status', status);
    const failed = (await status.catch(() => undefined))?.notices.find(({ code }) => code === 'check-failed');
    if (failed !== undefined) faults.push(`${one.title}: ${failed.text}`);
    await check('services', call('service.list', {}));
    await check('service', call('service.get', { name: 'tried' }));
    await check('route test', call('route.test', { url: 'http://a.example/admin' }), true);
  }
  t.strictSame(faults, []);
  t.comment(
    `seed ${seed}: ${cases.length - refusals.size} of ${cases.length} specs were planned and rolled out`,
  );
  t.ok(refusals.size < cases.length / 2, 'most of them are valid');
});

/** A controller of a release with one agent. Returns its REST API. */
async function startRelease(t: Test, commit: string): Promise<Call> {
  const [program, directory] = [await releasedProgram(commit), await temporaryDirectory(t)];
  const network = await ownNetwork('127.93');
  await startRole(t, program, 'controller', join(directory, 'controller'), {
    http: { listen: `${network}.9:9897` },
    grpc: { listen: `${network}.9:9898` },
    gossip: { listen: `${network}.9:9896` },
  });
  const credentials = ['--credentials', join(directory, 'controller/admin-credentials.json')];
  const shoal = async (...words: string[]) =>
    (await promisify(execFile)(process.execPath, [program, ...words, ...credentials])).stdout.trim();
  await startRole(t, program, 'agent', join(directory, 'a'), {
    node: { name: 'a' },
    cluster: { controller: `${network}.9:9898`, token: await shoal('token', 'create') },
    gossip: { listen: `${network}.1:9896` },
    metrics: { listen: `${network}.1:9899` },
    supervisor: 'process',
  });
  await until('the agent', async () => (await shoal('node', 'ls', '--json')).includes('"connected": true'));
  const authorization = `Bearer ${await shoal('api-token', 'create', 'test', '--role', 'admin')}`;
  return async (operation, { name, ...input }: { name?: string }) => {
    const paths: Partial<Record<OperationName, string>> = {
      'secret.set': `secrets/${name}`,
      'certificate.issue': `certificates/${name}/issue`,
      'blueprint.add': 'blueprints',
      'spec.plan': 'spec/plan',
    };
    const answer = await fetch(`http://${network}.9:9897/api/v1/${paths[operation]}`, {
      method: 'POST',
      headers: { authorization, 'content-type': 'application/json' },
      body: JSON.stringify(input),
    });
    const text = await answer.text();
    if (!answer.ok) throw new Error(text);
  };
}

t.test('what the previous release planned still plans', { skip: needs('git', 'git-history') }, async (t) => {
  const call = await startRelease(t, releasedCommits['0.4.0']);
  await prepare(call);
  const valid = cases.find((one) => one.title.startsWith('nginx ') && !refusals.has(one));
  await t.resolves(call('spec.plan', { spec: valid?.specs[0] }), 'it can plan at all');
  const lost: string[] = [];
  for (const [one, refusal] of refusals) {
    // The release refuses these too, but its cluster here runs no service.
    if (refusal.includes("can't be changed while the service runs")) continue;
    await addBlueprint(call, one);
    if (!(await errorOf(call('spec.plan', { spec: one.specs[1] })))) lost.push(`${one.title}: ${refusal}`);
  }
  t.strictSame(lost, []);
});
