import { randomUUID } from 'node:crypto';
import { cpSync, rmSync } from 'node:fs';
import type { BackupView } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import { TestAuthority } from '@shoal/controller/testing/openssl';
import {
  admin,
  type Cell,
  cells,
  secretOf,
  specChanging,
  specWith,
} from '@shoal/controller/testing/two-sites';
import type { LargeCluster } from './cluster.js';

/** Prepares the cluster for a request, and returns its input. `name` is another one in each trial. */
type Prepare = (name: string) => Promise<Record<string, unknown>>;

/** Asks the controller, and returns the last output. */
type Call = (operation: string, input?: Record<string, unknown>) => Promise<Record<string, unknown>>;

/**
 * Requests that succeed, for operations that the rights tests only get refused. They run last and in this order, because
 * they change the cluster.
 * @param directory for temporary files
 */
export function lateRequests(world: LargeCluster, directory: string, call: Call): Record<string, Prepare> {
  return {
    ...ofResources(world, directory),
    ...ofSecurity(call),
    ...ofRollouts(world),
    ...ofNodes(world),
    ...ofRecovery(world),
  };
}

function ofSecurity(call: Call): Record<string, Prepare> {
  const networks = ['192.0.2.9'];
  return {
    'ban.remove': () => call('ban.add', { networks }).then(() => ({ networks })),
    'token.revoke': async () => ({ id: (await call('token.create'))['id'] }),
    'backup.confirm': async () => ({
      sha256: ((await call('backup.download'))['backup'] as BackupView).sha256,
    }),
  };
}

function ofResources(world: LargeCluster, directory: string): Record<string, Prepare> {
  const { parts } = world.controller;
  const blueprint = (name: string) =>
    `{ name: ${name}, version: 1.0.0, description: added, parameters: {}, steps: [], process: { command: [/bin/true] } }`;
  const license = async (id: string) => ({ text: await world.vendor.issue({ id, tier: 'premium' }) });
  const withKey: Prepare = async (name) => {
    await world.rollOut(specWith((draft) => Object.assign(draft, { signingKeys: { [name]: {} } })));
    return { name };
  };
  return {
    'backup.create': async () => {
      await parts.maintenance.abort({ now: true }).catch(() => undefined);
      return {};
    },
    'backup.list': async () => ({}),
    'blueprint.add': async (name) => ({ files: { 'blueprint.yaml': blueprint(name) } }),
    'blueprint.remove': async (name) => ({ name: `${name}@1.0.0` }),
    'license.preview': license,
    'license.install': license,
    'license.remove': async (id) => ({ id }),
    'certificate.ca': async () => ({}),
    'certificate.add': async (name) => ({ name, files: new TestAuthority(directory).issue(name) }),
    'certificate.remove': async (name) => ({ name }),
    'key.get': withKey,
    'key.rotate': withKey,
    'key.remove': async (name) => {
      await world.rollOut(specWith());
      return { name };
    },
    'secret.remove': async (name) => {
      await parts.secrets.set(name, 'no service uses it', admin);
      return { name };
    },
  };
}

function ofRollouts(world: LargeCluster): Record<string, Prepare> {
  const { rollouts, adoptions } = world.controller.parts;
  const adoption: Prepare = async (name) => {
    await world.rollOut(specWith());
    const files = { '/etc/nginx/nginx.conf': `# ${name}\n` };
    const nginx = { program: 'nginx', unit: 'nginx.service', problem: '', warnings: [] } as const;
    for (const agent of world.agents.values())
      agent.programs = [{ ...nginx, files, secrets: {}, monitoring: {} }];
    return { node: 'b1' };
  };
  return {
    'rollout.retry': async () => {
      await world.rollOut(specWith());
      await world.rollOut(specChanging(cells[0] as Cell), 'fail');
      for (const agent of world.agents.values()) agent.behavior = 'converge';
      return {};
    },
    'rollout.promote': async () => {
      await world.rollOut(specWith());
      const spec = { ...JSON.parse(specChanging(...cells)), rollout: { strategy: 'canary' } };
      void world.rollOut(JSON.stringify(spec));
      await until('the canary', async () => (await rollouts.get()).status === 'awaiting-promotion', 120_000);
      return {};
    },
    'adoption.plan': adoption,
    'adoption.apply': async (name) => ({
      ...(await adoption(name)),
      specHash: (await adoptions.plan({ node: 'b1' }, admin)).specHash,
    }),
  };
}

function ofNodes(world: LargeCluster): Record<string, Prepare> {
  return {
    'node.retry': async () => ({ name: 'b1' }),
    'node.readmit': async () => ({}),
    'node.approve-move': async (name) => {
      const params = { key: { secret: secretOf(cells[1] as Cell) } };
      await world.rollOut(
        specWith(({ services }) => Object.assign(services.db, { perSite: { paris: params } })),
      );
      const agent = await world.add(`to-${name}`, 'berlin');
      agent.disconnect();
      agent.checkpoint = {};
      await agent.connect('paris');
      return { name: `to-${name}`, site: 'paris' };
    },
    'node.rename': async (name) => {
      const agent = await world.add(name, 'berlin');
      agent.sendReport({ host: { naming: {} } });
      await world.rollOut(
        specWith(({ services }) => Object.assign(services.web, { nodes: ['b1', 'p1', name] })),
      );
      // Unlike a real agent, it doesn't return under its new name.
      world.agents.delete(name);
      return { name, newName: `re${name}` };
    },
    'node.remove': async (name) => ({ name: `re${name}`, keepGossipKey: true }),
  };
}

function ofRecovery(world: LargeCluster): Record<string, Prepare> {
  /** Restores the controller to its state before one change, which the nodes have. */
  const restored: Prepare = async () => {
    await world.restart((dataDir) => cpSync(dataDir, `${dataDir}.copy`, { recursive: true }));
    const revision = await world.rollOut(specChanging(cells[0] as Cell).replace('changed', randomUUID()));
    const marks = () => [...world.agents.values()].map(({ checkpoint }) => String(checkpoint?.mark?.payload));
    await until(
      'the checkpoints',
      () => marks().every((mark) => mark.includes(`"revision":${revision}`)),
      120_000,
    );
    await world.restart((dataDir) => {
      rmSync(dataDir, { recursive: true });
      cpSync(`${dataDir}.copy`, dataDir, { recursive: true });
      rmSync(`${dataDir}.copy`, { recursive: true });
    });
    return {};
  };
  return { 'recovery.adopt': restored, 'recovery.apply': restored };
}
