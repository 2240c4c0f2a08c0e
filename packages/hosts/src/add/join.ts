import { type HostCheckView, messageOf, ShoalError } from '@shoal/common';
import { AgentConfig, configPath } from './agent-config.js';
import { joinTrouble } from './agent-journal.js';
import {
  identitiesScript,
  journalScript,
  readAgentScript,
  startScript,
  writeConfigScript,
} from './agent-scripts.js';
import { type HostJob, Retry } from './host-job.js';
import type { NodeWatch } from './node-watch.js';
import type { AddCluster } from './options.js';
import { setProxy } from './set-proxy.js';

/** The token is created right before the agent starts. */
const tokenTtl = '15m';
/** Most agents have joined before their log is read for the first time. */
const triesPerJournal = 4;

/** The steps `configure`, `start` and `join` of one host. */
export class Join {
  readonly #job: HostJob;
  readonly #check: HostCheckView;
  readonly #cluster: AddCluster;
  readonly #nodes: NodeWatch;
  readonly #tokenIds: string[] = [];
  /** Also after a lost connection, the agent must still restart for it. */
  #hasNewProxy = false;

  constructor(job: HostJob, check: HostCheckView, cluster: AddCluster, nodes: NodeWatch) {
    this.#job = job;
    this.#check = check;
    this.#cluster = cluster;
    this.#nodes = nodes;
  }

  /** Resolves when the agent is connected, with whether anything had to be done. Can be repeated. */
  async run(): Promise<boolean> {
    const job = this.#job;
    job.report('configure', 'running');
    const [first = '', ...text] = (await job.run(readAgentScript)).split('\n');
    const words = first.split(' ');
    const isRunning = words.includes('active') && words.includes('enabled');
    const config = new AgentConfig(text.join('\n'));
    const node = this.#check.member ? await this.#nodes.find(job) : undefined;
    if (await setProxy(job, config, node?.agentVersion)) this.#hasNewProxy = true;
    if (isRunning && node?.connected && !this.#hasNewProxy) {
      job.report('configure', 'skipped', 'the agent is configured');
      job.report('start', 'skipped', 'the agent is running');
      job.report('join', 'skipped', 'the node is connected');
      return false;
    }
    await this.#configure(config, words);
    job.report('start', 'running');
    const since = (await job.run(startScript)).trim();
    job.report('start', 'done', 'shoal-agent.service');
    await this.#waitForNode(since);
    return true;
  }

  /** Revokes the tokens that weren't used. A failure is only reported. */
  async revokeTokens(): Promise<void> {
    if (this.#tokenIds.length === 0) return;
    try {
      const { tokens } = await this.#cluster.call('token.list', {});
      for (const { id, state } of tokens) {
        if (state === 'active' && this.#tokenIds.includes(id))
          await this.#cluster.call('token.revoke', { id });
      }
    } catch (thrown) {
      this.#job.report(
        this.#job.step,
        'waiting',
        `the join token wasn't revoked, and expires within ${tokenTtl}: ${messageOf(thrown)}`,
      );
    }
  }

  async #configure(config: AgentConfig, words: readonly string[]): Promise<void> {
    const job = this.#job;
    const { name, site, controller, address, behindNat } = this.#check;
    const { clusterId } = await job.ask(() => this.#cluster.call('status.get', {}));
    const readIdentities = () => job.run(identitiesScript, { args: [config.dataDir] });
    const identities = await readIdentities();
    const owner = /^identity\.json (.+)$/m.exec(identities)?.[1] ?? clusterId;
    if (owner !== clusterId) throw new ShoalError('host-not-the-node', 'The host belongs to another cluster');
    // An agent from an earlier attempt could otherwise join while its token is replaced.
    if (!words.includes('inactive')) await job.run('systemctl stop shoal-agent');
    const isEnrolled = (await this.#nodes.find(job)) !== undefined;
    if (isEnrolled && (await readIdentities()).trim() === '') {
      throw new ShoalError('host-not-the-node', `Another host has joined as ${name}`, {
        hint: 'Choose another name.',
      });
    }
    // If the controller's answer was lost, the agent needs the same token to ask for it again.
    if (isEnrolled && config.hasCluster) {
      return this.#hasNewProxy
        ? job.report('configure', 'done', 'the proxy is set')
        : job.report('configure', 'skipped', 'the agent is configured');
    }
    if (controller === null) throw new ShoalError('host-check-failed', "The host can't reach the controller");
    const token = isEnrolled ? undefined : await this.#createToken();
    const text = config.with({
      name,
      site,
      controller,
      token,
      isControllerHost: words.includes('controller'),
      publicAddress: (behindNat && address) || undefined,
    });
    await job.run(writeConfigScript, { args: [text] });
    // The agent would otherwise return with the identity of a node that was removed.
    if (!isEnrolled && identities.includes(clusterId)) await job.run('shoal agent reset');
    job.report('configure', 'done', `${configPath}: controller ${controller}, location ${site}`);
  }

  async #createToken(): Promise<string> {
    const { id, token } = await this.#job.ask(() =>
      this.#cluster.call('token.create', { ttl: tokenTtl, uses: 1, site: this.#check.site }),
    );
    this.#tokenIds.push(id);
    return token;
  }

  async #waitForNode(since: string): Promise<void> {
    const job = this.#job;
    job.report('join', 'running');
    let [tries, warning] = [0, ''];
    const hint = 'Run "shoal doctor" on the host, then add it again.';
    const address = await this.#nodes.until(job, 'the agent to join', hint, async (node) => {
      if (node?.connected) return node.address;
      tries += 1;
      if (tries % triesPerJournal === 0) {
        const trouble = joinTrouble((await job.attempt(journalScript, { args: [since] })).stdout);
        if (trouble.failure !== undefined) throw trouble.failure;
        warning = trouble.warning;
      }
      return new Retry(warning);
    });
    job.report('join', 'done', address);
  }
}
