import { chmod, mkdir } from 'node:fs/promises';
import {
  type BanContext,
  createLogger,
  type Logger,
  lockDirectory,
  ShutdownStack,
  version,
} from '@shoal/common';
import { agentInbound } from './agent-inbound.js';
import type { AgentModules } from './agent-modules.js';
import { agentStatus } from './agent-status.js';
import { closePorts } from './close-ports.js';
import { type AgentTestHooks, createModules } from './create-modules.js';
import { followMembers } from './follow-members.js';
import type { AgentConfig } from './host/config.js';
import { DamageReport } from './host/damage-report.js';
import { hostFacts } from './host/host-facts.js';
import { banRoutes } from './local-api/ban-routes.js';
import { HealthAnswers } from './local-api/health-answers.js';
import { HttpPorts } from './local-api/http-ports.js';
import { LocalApi } from './local-api/local-api.js';
import { metricsSnapshot } from './local-api/snapshot.js';
import type { AgentStatus } from './local-api/status.js';
import { addressHints, ownAddress } from './membership/own-address.js';
import { recoverFiles } from './recover-files.js';
import { replaceLostFiles } from './replace-lost-files.js';
import { setUpProxy } from './set-up-proxy.js';
import { IdentityKeeper } from './trust/enroll/identity-keeper.js';
import { SecretStore } from './trust/secrets/secret-store.js';
import { confirmSharedUpgrade } from './upkeep/upgrade/shared-host.js';

/** The agent of a host: starts its parts in order, and stops them in reverse. */
export class Agent {
  readonly config: AgentConfig;
  readonly #logger: Logger;
  readonly #modules: AgentModules;
  readonly #localApi: LocalApi;
  readonly #health: HealthAnswers;
  readonly #ports: HttpPorts;
  readonly #running: ShutdownStack;
  readonly #startedAt = Date.now();

  private constructor(config: AgentConfig, logger: Logger, modules: AgentModules, running: ShutdownStack) {
    this.config = config;
    this.#logger = logger;
    this.#modules = modules;
    this.#running = running;
    const banContext = (): BanContext => {
      const members = modules.membership.members();
      const services = modules.converger.inForce().manifest?.services ?? [];
      // Alone or outside the gossip, the last known nodes count.
      return { members: members.length > 1 ? members : modules.membership.pool.nodes(), services };
    };
    this.#localApi = new LocalApi({
      dataDir: config.dataDir,
      logger,
      routes: {
        'GET /status': () => this.status(),
        'GET /members': () => ({ members: modules.membership.members() }),
        'GET /inbound': ({ query }) => agentInbound(modules, query.get('address') ?? ''),
        'POST /firewall/close': ({ body }) => closePorts(modules.source, body),
        ...banRoutes(modules.bans, banContext, () => modules.node.name),
      },
    });
    this.#health = new HealthAnswers(modules.converger);
    this.#ports = new HttpPorts(config, this.#health, modules, () =>
      metricsSnapshot({
        status: this.status(),
        gossip: modules.membership.stats(),
        sample: modules.telemetry.sample,
      }),
    );
  }

  /** Starts all parts in order. If one fails, stops the earlier ones and throws its error. */
  static async start(config: AgentConfig, hooks: AgentTestHooks = {}): Promise<Agent> {
    const { dataDir } = config;
    const secrets = new SecretStore(dataDir);
    const redact = (line: string): string => secrets.redactor.text(line);
    const logger = hooks.logger ?? createLogger({ name: 'agent', level: config.log.level, redact });
    await mkdir(dataDir, { recursive: true, mode: 0o700 });
    await chmod(dataDir, 0o700);
    const lock = await lockDirectory(dataDir);
    const running = new ShutdownStack(logger);
    running.add('lock', () => lock.release());
    try {
      const serials = await recoverFiles(dataDir, secrets);
      const identity = await IdentityKeeper.open(dataDir, config.cluster, logger);
      const address = await ownAddress(addressHints(config, identity.current));
      const facts = {
        ...(await hostFacts(config.supervisor)),
        ...(await setUpProxy(config, address, secrets)),
      };
      const healthAddress = (): string => agent.#ports.localHealthAddress;
      const damage = new DamageReport(logger);
      const basis = { config, logger, secrets, identity, address, facts, damage, healthAddress };
      await replaceLostFiles(basis, serials);
      const parts = createModules(basis, hooks);
      const agent: Agent = new Agent(config, logger, parts, running);
      await agent.#start();
      return agent;
    } catch (error) {
      await running.stop();
      throw error;
    }
  }

  /** Address of the Prometheus metrics, host:port; undefined if there is none. */
  get metricsAddress(): string | undefined {
    return this.#ports.metrics.address;
  }

  /**
   * Stops all parts in reverse order, which leaves the gossip and stops child processes. systemd services
   * keep running.
   */
  async stop(): Promise<void> {
    await this.#running.stop();
  }

  /** SIGHUP: only logs when the configuration is read again. */
  hangUp(): void {
    this.#logger.info(
      'SIGHUP ignored: agent.yaml is read at the next start, a local spec whenever it changes',
    );
  }

  /** The present state of the agent. */
  status(): AgentStatus {
    return agentStatus(this.#modules, this.config, this.#startedAt);
  }

  async #start(): Promise<void> {
    const running = this.#running;
    const { node, identity, lease, membership, hostNames, telemetry, converger, source } = this.#modules;
    running.add('lease', () => lease.stop());
    await lease.start(identity.current);
    if (source.mode === 'standalone') await telemetry.delete();
    else {
      await membership.pool.load();
      running.add('node list', () => membership.pool.nodeList.saved());
      if (identity.current !== undefined) await membership.pool.nodeList.load(identity.current.clusterId);
      running.add('pool', () => membership.pool.stop());
      membership.pool.usePools(lease.demands.pools);
      running.add('logs', () => telemetry.close());
      await telemetry.open();
      await this.#modules.damage.scan(Object.values(telemetry.directories));
    }
    running.add('log files', () => telemetry.backlog.stop());
    telemetry.backlog.start();
    running.add('host names', () => hostNames.stop());
    await hostNames.start(identity.current !== undefined || identity.isLost);
    await running.start('bans', this.#modules.bans);
    await running.start('local API', this.#localApi);
    await running.start('metrics', this.#ports.metrics);
    await running.start('health', this.#ports.health);
    if (source.mode !== 'standalone') await source.prepare();
    await running.start('converger', converger);
    if (this.#modules.firewall) await running.start('firewall', this.#modules.firewall);
    if (this.#modules.memory) await running.start('memory guard', this.#modules.memory);
    if (source.mode !== 'standalone') await running.start('network', this.#modules.network);
    this.#health.open();
    running.add('samples', () => telemetry.stopSampling());
    telemetry.startSampling();
    await running.start(source.mode, source);
    if (source.mode !== 'standalone') membership.pool.poller.start(followMembers(this.#modules, this.config));
    running.add('member poller', () => membership.pool.poller.stop());
    if (this.#modules.restarts) await running.start('restarts', this.#modules.restarts);
    const works = () => source.mode === 'standalone' || source.connection?.link.state === 'connected';
    running.add('upgrade', confirmSharedUpgrade(works, this.#logger));
    this.#logger.info({ node: node.name, version, mode: source.mode }, 'agent started');
  }
}
