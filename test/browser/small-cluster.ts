import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type RunningAgent, startAgent } from '@shoal/agent';
import { createLogger, type TrustedLicenseKeys } from '@shoal/common';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { type ControllerSettings, type RunningController, startController } from '@shoal/controller';
import type { Test } from 'tap';

const blueprints = [fileURLToPath(new URL('../../../examples/blueprints', import.meta.url))];
/** Each run has its own loopback addresses, so that several can run at the same time. */
const network = await ownNetwork('127.70');
const servicePort = 8080;

/** A real controller and real agents, in this process. */
export interface SmallCluster {
  readonly url: string;
  readonly firstRunUrl: string;
  readonly grpc: string;
  /** For `shoal --credentials`. */
  readonly credentialsFile: string;
  /**
   * Starts an agent that joins with this token. Resolves when the agent runs, which may be before it has
   * joined. Default site: lisbon.
   */
  join(name: string, token: string, site?: string): Promise<void>;
  /** The data directory of a node's agent. */
  directoryOf(name: string): string;
  /**
   * Sends a request to the service on a node and returns the response. Nodes are numbered from 1, in the
   * order of joining.
   */
  ask(node: number, path?: string): Promise<string>;
  /** Stops the agent of a node. */
  stopAgent(node: number): Promise<void>;
  /** Stops the controller. The agents keep running. */
  stopController(): Promise<void>;
  /** Starts the controller again with the same state and addresses. */
  restartController(): Promise<void>;
}

/** Options for a cluster. */
export interface ClusterOptions {
  /** The keys that the controller trusts for licenses. Default: none. */
  readonly trustedLicenseKeys?: TrustedLicenseKeys;
  /** Further keys of controller.yaml. */
  readonly settings?: ControllerSettings;
  /** For all data. Default: the test's, whose path is too long for HAProxy's sockets. */
  readonly directory?: string;
  /** The controller's clock. */
  readonly now?: () => number;
}

/** Starts a controller. Everything stops at the end of the test. */
export async function startCluster(t: Test, options: ClusterOptions = {}): Promise<SmallCluster> {
  // Unless a teardown is registered first, tap deletes the directory while agents still write to it.
  t.teardown(() => undefined);
  const dir = options.directory ?? t.testdir({ controller: {} });
  const agents: RunningAgent[] = [];
  let http = `${network}.4:0`;
  let grpc = `${network}.4:0`;
  const start = () =>
    startController({
      config: {
        cluster: { name: 'harbor' },
        dataDir: join(dir, 'controller'),
        http: { listen: http },
        grpc: { listen: grpc },
        gossip: { listen: `${network}.4:9896` },
        blueprints,
        ...options.settings,
      },
      logger: createLogger({ name: 'controller', level: 'silent' }),
      env: {},
      ...(options.now && { now: options.now }),
      // Read at each start: tests change it.
      ...(options.trustedLicenseKeys && { trustedLicenseKeys: options.trustedLicenseKeys }),
    });
  let controller: RunningController = await start();
  ({ http, grpc } = controller.addresses);
  t.teardown(async () => {
    await Promise.all(agents.map((agent) => agent.stop()));
    await controller.stop();
  });
  return {
    url: `http://${http}`,
    firstRunUrl: controller.firstRunUrl ?? '',
    grpc,
    credentialsFile: controller.credentialsFile,
    async join(name, token, site = 'lisbon') {
      const address = `${network}.${agents.length + 1}`;
      const configFile = join(dir, `${name}.yaml`);
      await writeFile(configFile, agentYaml({ name, site, address, dataDir: join(dir, name), grpc, token }));
      agents.push(await startAgent({ configFile, env: {} }));
    },
    directoryOf: (name) => join(dir, name),
    async ask(node, path = '/') {
      const response = await fetch(`http://${network}.${node}:${servicePort}${path}`);
      return response.text();
    },
    async stopAgent(node) {
      await agents[node - 1]?.stop();
    },
    stopController: () => controller.stop(),
    async restartController() {
      controller = await start();
    },
  };
}

interface AgentSettings {
  readonly name: string;
  readonly site: string;
  readonly address: string;
  readonly dataDir: string;
  readonly grpc: string;
  readonly token: string;
}

function agentYaml({ name, site, address, dataDir, grpc, token }: AgentSettings): string {
  return `node:
  name: ${name}
  site: ${site}
dataDir: ${dataDir}
cluster:
  controller: ${grpc}
  token: ${token}
gossip:
  listen: ${address}:9896
metrics:
  listen: 'off'
supervisor: process
stats:
  interval: 1s
drift:
  interval: 1s
log:
  level: silent
`;
}
