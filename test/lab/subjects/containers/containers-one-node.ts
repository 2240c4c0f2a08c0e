import type { Test } from 'tap';
import { type Cluster, createCluster } from '../../cluster/cluster.js';
import type { Host } from '../../machine/host.js';
import { buildImage, type ImageOptions, type ServiceAnswer } from './containers-images.js';
import { ensureContainersLayers } from './containers-layer.js';
import { startRegistry } from './containers-registry.js';

/** A cluster whose only node runs the test image as the service `web`. */
export interface OneNode {
  readonly cluster: Cluster;
  readonly node: Host;
  /** Applies these parameters of the blueprint `container`, besides the image; null removes the service. `others`: more services. */
  apply(
    params: object | null,
    others?: object,
    tasks?: object,
  ): Promise<{ readonly code: number | null; readonly text: string }>;
  /** Like `apply`, and asserts that it succeeds. Returns its output. */
  applied(t: Test, params: object | null): Promise<string>;
  /** Waits for an answer from this port of the node. */
  answer(port?: number): Promise<ServiceAnswer>;
  /** The output of a shell command on the node, whether it succeeds or not. */
  shell(command: string): Promise<string>;
  until(what: string, holds: () => Promise<boolean>): Promise<unknown>;
}

/** The unit of the service `web`. */
export const webUnit = 'shoal-container-web.service';

/** Starts the cluster and a registry. They end with the test. */
export async function startOneNode(t: Test, options: Partial<ImageOptions> = {}): Promise<OneNode> {
  const { installed } = await ensureContainersLayers();
  const layers = { registry: installed, node: installed };
  const cluster = await createCluster({ nodes: ['node'], spares: ['registry'], containers: true, layers });
  t.teardown(async () => {
    if (!t.passing()) t.comment(await cluster.journals());
    await cluster.destroy();
  });
  const { lab } = cluster;
  const node = lab.host('node');
  const { username, password, ca, push } = await startRegistry(lab.host('registry'));
  const { name: image } = await push(await buildImage({ version: '1', ...options }), 'web:1');
  await cluster.shoal(['secret', 'set', 'registry'], { input: password });
  const registry = { username, password: { secret: 'registry' }, ca };
  const timeoutMs = 120_000;
  const one: OneNode = {
    cluster,
    node,
    async apply(params, others = {}, tasks = undefined) {
      const web = { blueprint: 'container', nodes: ['node'], params: { image, registry, ...params }, tasks };
      const spec = {
        cluster: 'shoal',
        rollout: { gate: { observe: '0s' } },
        services: params === null ? others : { ...others, web },
      };
      const { code, stdout, stderr } = await cluster.apply(JSON.stringify(spec), 'test', {
        check: false,
        timeoutMs,
      });
      return { code, text: stdout + stderr };
    },
    async applied(t, params) {
      const { code, text } = await one.apply(params);
      t.equal(code, 0, code === 0 ? 'applied' : text);
      return text;
    },
    async answer(port = 8080) {
      const ask = () => lab.fetch(`http://${node.address}:${port}/`);
      return JSON.parse((await lab.waitFor(ask, { what: `port ${port}`, timeoutMs })).body);
    },
    async shell(command) {
      const { stdout, stderr } = await node.exec(command, { check: false, timeoutMs });
      return (stdout + stderr).trim();
    },
    until: (what, holds) => lab.waitFor(holds, { what, timeoutMs, intervalMs: 300 }),
  };
  return one;
}
