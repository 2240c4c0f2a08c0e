import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Backoff, type BackoffLimits, createLogger, type Manifest } from '@shoal/common';
import { ownNetwork } from '@shoal/common/testing/own-network';
import type { Test } from 'tap';
import { Agent } from './agent.js';
import type { ConvergeListener } from './converge/context/listener.js';
import type { TemplateFacts } from './converge/model/facts.js';
import type { AgentTestHooks } from './create-modules.js';
import { FakeController } from './fake-controller.test.support.js';
import { FakeConverger } from './fake-converger.test.support.js';
import { readAgentConfig } from './host/config.js';

const network = await ownNetwork('127.50');
let nextHost = 1;

/** A running agent, and what its templates would see. */
export interface Started {
  readonly agent: Agent;
  readonly converger: FakeConverger;
  facts(): TemplateFacts;
}

export interface World {
  /** Controller and agents listen here. */
  readonly host: string;
  readonly controller: FakeController;
  readonly dataDir: string;
  /** Log lines of the agents. */
  readonly log: readonly string[];
  /**
   * Starts an agent. `flags` override its configuration. `yaml`: its agent.yaml, which then also determines
   * whether it is in a cluster.
   */
  start(flags?: Record<string, unknown>, yaml?: string): Promise<Started>;
}

/** A controller, and agents that are started one after another on the same data directory. */
export async function world(
  t: Test,
  options: { certificateDays?: number; gossipKeys?: readonly Buffer[]; backoff?: BackoffLimits } = {},
): Promise<World> {
  const host = `${network}.${nextHost++}`;
  const controller = await FakeController.start({ host, ...options });
  t.teardown(() => controller.down());
  const dataDir = join(t.testdir(), 'data');
  const log: string[] = [];
  const start = async (flags: Record<string, unknown> = {}, yaml?: string) => {
    let converger: FakeConverger | undefined;
    let facts: (() => TemplateFacts) | undefined;
    const hooks: AgentTestHooks = {
      logger: createLogger({
        name: 'agent',
        level: 'debug',
        destination: { write: (line) => log.push(line) },
      }),
      createConverger: (given: { listener: ConvergeListener; facts: () => TemplateFacts }) => {
        facts = given.facts;
        converger = new FakeConverger(given.listener);
        return converger;
      },
      gossip: { profile: 'local' },
      backoff: () => new Backoff(options.backoff ?? { first: 50, longest: 200 }),
    };
    const config = await readAgentConfig({
      configFile: await fileOf(t, yaml ?? '{}\n'),
      flags: {
        'node.name': 'node-1',
        dataDir,
        ...(yaml === undefined
          ? { 'cluster.controller': controller.address, 'cluster.token': controller.token }
          : {}),
        'gossip.listen': `${host}:0`,
        'metrics.listen': `${host}:0`,
        'stats.interval': '1s',
        ...flags,
      },
    });
    const agent = await Agent.start(config, hooks);
    t.teardown(() => agent.stop());
    if (converger === undefined || facts === undefined) throw new Error('no converger was made');
    return { agent, converger, facts };
  };
  return { host, controller, dataDir, log, start };
}

async function fileOf(t: Test, text: string): Promise<string> {
  const file = join(t.testdirName, 'agent.yaml');
  await writeFile(file, text);
  return file;
}

/** A manifest for the agent of `world`, without services. */
export function manifest(part: Partial<Manifest> = {}): Manifest {
  return { format: 1, clusterId: 'c-test', node: 'node-1', revision: 1, services: [], ...part };
}
