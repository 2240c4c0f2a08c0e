import { gzipSync } from 'node:zlib';
import type { OperationOutput, RolloutView, ServiceSpec } from '@shoal/common';
import { type ApplyResult, type OperationInput, sha256 } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import type { Test } from 'tap';
import type { Actor } from '../base/callers/actor.js';
import type { RunningController } from '../controller.js';
import { admin, agents, apply, ended, fixture, start } from '../controller.test.support.js';
import type { RevisionContent } from '../records/manifests/manifests.js';
import type { FakeAgent } from '../serve/link/fake-agent.test.support.js';

/** An operator whose scope is one service. */
export const owner = (service: string): Actor => ({
  ...admin,
  name: service,
  role: 'operator',
  scope: { services: [service] },
});
/** A service that can have uploads. */
export const site = (nodes: string[], listenPort: number): ServiceSpec => ({
  blueprint: 'nginx',
  nodes,
  params: { listenPort },
});
/** A service on `n1`. `name`: its blueprint, `web` or `db`. */
export const web = (body: unknown, name = 'web'): object => ({
  blueprint: name,
  nodes: ['n1'],
  params: { body },
});
/** Two teams' services, which share `n2`. */
export const sites: Readonly<Record<'shop' | 'blog', ServiceSpec>> = {
  shop: site(['n1', 'n2'], 81),
  blog: site(['n2', 'n3'], 82),
};
/** The name of the spec in requests. */
export const file = 'cluster.yaml';

type Form = Record<'spec' | 'file' | 'reason', string> & { editOf: number; onNodes: boolean };

/** A controller's parts, and shortcuts for changes. */
export interface TestCluster extends Omit<RunningController['parts'], 'nodes'> {
  controller: RunningController;
  nodes: [FakeAgent, FakeAgent, FakeAgent];
  begin(services: object): Promise<RolloutView>;
  done(change: Promise<ApplyResult> | ApplyResult): Promise<RolloutView>;
  upload(service: string, name: string): Promise<string>;
  deploy(
    service: string,
    name: string,
    more?: Partial<OperationInput<'release.deploy'>>,
    actor?: Actor,
  ): Promise<OperationOutput<'release.deploy'>>;
  form(path: string, value: unknown): Promise<Form>;
  set(path: string, value: unknown): Promise<ApplyResult>;
  running(service: string): (string | undefined)[];
  waiting(change: Promise<ApplyResult>): Promise<number>;
  wanted(): Promise<RevisionContent>;
}

/** A controller with the nodes `n1` to `n3`. `services`: those of revision 1. */
export async function cluster(t: Test, services?: object): Promise<TestCluster> {
  const controller = await start(t, fixture(t, ['web', 'db']));
  const nodes = (await agents(t, controller, ['n1', 'n2', 'n3'])) as [FakeAgent, FakeAgent, FakeAgent];
  const { uploads, serviceReleases, specChanges, rollouts, manifests } = controller.parts;
  const done = async (change: Promise<ApplyResult> | ApplyResult) => {
    const { revision } = await change;
    await ended(controller, revision);
    return rollouts.get(revision);
  };
  const begin = (all: object) =>
    done(
      apply(
        controller,
        JSON.stringify({ cluster: 'shoal', rollout: { gate: { observe: '0s' } }, services: all }),
      ),
    );
  const upload = async (service: string, name: string) => {
    const archive = gzipSync(name);
    const one = { service, sha256: sha256(archive), bytes: archive.length };
    await uploads.write({ ...one, data: archive.toString('base64') }, admin);
    return (
      await uploads.add(
        { ...one, name: `${name}.tgz`, fileName: `${name}-build.tgz` },
        admin,
        new AbortController().signal,
      )
    ).reference;
  };
  const deploy = async (
    service: string,
    name: string,
    more: Partial<OperationInput<'release.deploy'>> = {},
    actor = owner(service),
  ) => serviceReleases.deploy({ service, upload: await upload(service, name), ...more }, actor);
  /** What a form sends. */
  const form = async (path: string, value: unknown) => {
    const edits = [{ op: 'set', path: ['services', ...path.split('.')], value }] as const;
    const { spec, editOf = 0 } = await specChanges.edit({ edits }, admin);
    return { spec, editOf, file, reason: '', onNodes: false };
  };
  const set = async (path: string, value: unknown) => specChanges.apply(await form(path, value), admin);
  /** The name of the upload that each of the service's nodes was last offered. */
  const running = (service: string) =>
    nodes
      .flatMap(({ offers }) => offers.at(-1)?.services.find(({ name }) => name === service) ?? [])
      .map(({ params }) => String(params['upload']).split('.')[0]);
  const waiting = async (change: Promise<ApplyResult>) => {
    const { revision } = await change;
    await until('the canary waits', () => rollouts.find(revision)?.status === 'awaiting-promotion');
    return revision;
  };
  const wanted = () => manifests.content(rollouts.versions.wanted);
  if (services) await begin(services);
  return {
    ...controller.parts,
    controller,
    nodes,
    begin,
    done,
    upload,
    deploy,
    form,
    set,
    running,
    waiting,
    wanted,
  };
}
