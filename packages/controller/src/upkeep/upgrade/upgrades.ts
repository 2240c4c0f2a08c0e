import { randomBytes } from 'node:crypto';
import { hostname } from 'node:os';
import { join } from 'node:path';
import {
  checkAccepted,
  checkSignatures,
  compareVersions,
  type Logger,
  messageOf,
  type NodeView,
  type Notice,
  noPackageKeyWarning,
  type OperationInput,
  packageFileName,
  packagesFor,
  readPackageKeys,
  readStagedPackages,
  SerialQueue,
  ShoalError,
  type UpgradeHost,
  type UpgradePlanView,
  type UpgradeStep,
  type UpgradeUndo,
  type UpgradeView,
  upgradeSummary,
  type VersionsView,
} from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import type { Roster } from '../../base/roster/roster.js';
import { getJson, updateJson } from '../../base/store/json.js';
import { isRestored } from '../../base/store/restored.js';
import type { Store } from '../../base/store/store.js';
import { WorkScheduler } from '../../fleet/rollout/work-scheduler.js';
import { storeFormat } from '../../recovery/migrations/migrate-store.js';
import type { Maintenance } from '../maintenance/maintenance.js';
import type { RunEvent } from '../maintenance/messages.js';
import { upgradeKey } from './after-rollback.js';
import { checkControllers } from './check-controllers.js';
import { checkStaged } from './check-staged.js';
import {
  type ControllerUpgrade,
  controllerUpgrade,
  nextStep,
  type StoredUpgrade,
  type UpgradeFacts,
} from './next-step.js';
import { planUndo } from './plan-undo.js';
import { agentsRequest, upgradeKind } from './upgrade-kind.js';
import { upgradeNotices } from './upgrade-notices.js';

export interface UpgradesDeps {
  readonly store: Store;
  /** Undefined with the embedded store. */
  readonly roster?: Pick<Roster, 'members' | 'self'> | undefined;
  readonly nodes: { views(): readonly Pick<NodeView, 'name' | 'agentVersion' | 'connected' | 'facts'>[] };
  readonly maintenance: Pick<
    Maintenance,
    'register' | 'checkIdle' | 'plan' | 'start' | 'abort' | 'current' | 'requiredGateMs'
  >;
  readonly timeline: { add(event: RunEvent): void };
  /** undefined: the controller wasn't installed from packages. */
  readonly host: UpgradeHost | undefined;
  /** With the staged packages. */
  readonly directory: string;
  /** See `packageKeysFile`. */
  readonly keysFile: string;
  /** Runs the checks in this package of a newer version. */
  readonly check: (packageFile: string) => Promise<readonly UpgradeStep[]>;
  /** Of this process. */
  readonly version: string;
  readonly logger: Logger;
  readonly now: () => number;
}

type Requester = Pick<Actor, 'name' | 'door'>;

const turnMs = 1000;

/** Upgrades the controller's host, then the agents. Whichever controller runs continues from the store. */
export class Upgrades {
  readonly #deps: UpgradesDeps;
  readonly #queue = new SerialQueue();
  readonly #scheduler = new WorkScheduler(() => this.#queue.run(() => this.#turn()).then(() => 0));
  #upgrade: StoredUpgrade | undefined;
  #waitingSince = performance.now();

  constructor(deps: UpgradesDeps) {
    this.#deps = deps;
    deps.maintenance.register(upgradeKind);
  }

  /** Continues the stored upgrade. */
  async open(): Promise<void> {
    this.#upgrade = (await getJson<StoredUpgrade>(this.#deps.store, upgradeKey))?.value;
    if (this.#upgrade?.view.endedAt === null && (await isRestored(this.#deps.store, upgradeKey))) {
      await this.#change(this.#upgrade, { status: 'aborted', message: 'The controller was restored' });
    }
    await this.#stopWithoutPackages();
    this.#scheduler.now();
  }

  /** Packages are staged on one host. With another leader, downloads would fail and roll back all agents. */
  async #stopWithoutPackages(): Promise<void> {
    const { roster, directory, maintenance } = this.#deps;
    const upgrade = this.#upgrade;
    if (roster === undefined || upgrade?.view.endedAt !== null) return;
    const staged = await readStagedPackages(directory).catch(() => []);
    if (upgrade.packages.every(({ sha256 }) => staged.some((one) => one.sha256 === sha256))) return;
    const { name, host } = roster.self;
    const by = `the new leader ${name}, which lacks the packages. Stage them on ${host} with "shoal upgrade add FILE..."`;
    const { run } = await this.#look(upgrade.view);
    if (run === undefined) await this.#change(upgrade, { status: 'aborted', message: `Aborted by ${by}` });
    else if (run.status === 'running') await maintenance.abort({ id: run.id, by });
  }

  async stop(): Promise<void> {
    this.#scheduler.stop();
    await this.#queue.idle();
  }

  async versions(): Promise<VersionsView> {
    const { nodes, host, directory, keysFile, version } = this.#deps;
    const agents = new Map<string, number>();
    for (const { agentVersion } of nodes.views()) {
      if (agentVersion !== '') agents.set(agentVersion, (agents.get(agentVersion) ?? 0) + 1);
    }
    // `plan` reports why they can't be read.
    const [staged] = await readStagedPackages(directory).catch(() => []);
    const trusted = await readPackageKeys(keysFile).catch(() => []);
    const isAvailable =
      staged !== undefined &&
      compareVersions(staged.version, version) >= 0 &&
      [version, ...agents.keys()].some((running) => compareVersions(staged.version, running) > 0);
    const undo = this.#upgrade?.view.endedAt === null ? undefined : await this.#planUndo();
    return {
      controller: version,
      hostname: hostname(),
      agents: Object.fromEntries(agents),
      available: isAvailable ? staged.version : null,
      upgrade: this.#upgrade?.view ?? null,
      acceptsUploads: host !== undefined && trusted.length > 0,
      ...(undo !== undefined && !ShoalError.is(undo) && { undo }),
    };
  }

  notices(nodes: readonly Pick<NodeView, 'name' | 'agentVersion'>[]): Notice[] {
    return upgradeNotices(this.#upgrade?.view, nodes, this.#deps.version, this.#deps.now());
  }

  /** `withSteps`: for a caller who may see all services. @throws ShoalError like `start` */
  async plan(withSteps = false): Promise<UpgradePlanView> {
    const upgrade = await this.#draft({}, { name: '', door: 'grpc' });
    const { nodes } = await this.#deps.maintenance.plan(agentsRequest(upgrade));
    const { from, to } = upgrade.view;
    const steps = withSteps ? await this.#queue.run(() => this.#steps(upgrade)) : [];
    return {
      ...{ from, to, nodes },
      ...(upgrade.keys.length === 0 && { warnings: [noPackageKeyWarning] }),
      ...(steps.length > 0 && { steps }),
    };
  }

  async #steps({ view: { from, to }, packages }: StoredUpgrade): Promise<readonly UpgradeStep[]> {
    const { found } = packagesFor('shoal-controller', process.arch, { version: to, packages });
    const program = found.find(({ name }) => name === 'shoal');
    return from === to || !program
      ? []
      : this.#deps.check(join(this.#deps.directory, packageFileName(program)));
  }

  /** @throws ShoalError `conflict` during another upgrade, maintenance or a rollout; like `checkStaged`, `checkSignatures` and `checkAccepted` */
  start(input: OperationInput<'upgrade.start'>, actor: Requester): Promise<UpgradeView> {
    return this.#queue.run(async () => {
      const upgrade = await this.#draft(input, actor);
      const { id, to, status } = upgrade.view;
      if (to !== input.version) {
        throw new ShoalError(
          'upgrade-impossible',
          `The staged packages have version ${to}, not ${input.version}`,
        );
      }
      checkAccepted(await this.#steps(upgrade), input.accept ?? []);
      await this.#put(upgrade);
      try {
        if (status === 'controller') await this.#deps.host?.install(id, to, upgrade.seconds);
      } catch (error) {
        await this.#change(upgrade, { status: 'failed', message: messageOf(error) });
        throw error;
      }
      return upgrade.view;
    });
  }

  /**
   * Lets the host reinstall the controller's previous packages. If they can't read the store, they return to its copy.
   * @throws ShoalError `upgrade-in-progress`, `upgrade-impossible`, `upgrade-unconfirmed`
   */
  undo({ confirmed }: OperationInput<'upgrade.undo'>, { name, door }: Requester): Promise<UpgradeView> {
    return this.whileIdle(async () => {
      const plan = await this.#planUndo();
      if (ShoalError.is(plan)) throw plan;
      if (!confirmed && plan.losesChangesSince !== null)
        throw new ShoalError('upgrade-unconfirmed', 'This would lose all changes since the upgrade', {
          hint: 'To confirm it, add "confirmed": true.',
        });
      const last = this.#upgrade as StoredUpgrade;
      const origin = controllerUpgrade(last) as ControllerUpgrade;
      const message = `It was undone by ${name}`;
      const view = { ...origin.view, status: 'rolling-back', message, run: null, endedAt: null } as const;
      await this.#put({ ...last, ...origin, door, view });
      return view;
    });
  }

  async #planUndo(): Promise<UpgradeUndo | ShoalError> {
    const { host, nodes, now } = this.#deps;
    return planUndo(controllerUpgrade(this.#upgrade), {
      storeFormat,
      host: await host?.state(),
      agents: nodes.views().filter(({ facts }) => facts['hostname'] !== hostname()),
      now: now(),
    });
  }

  /** Runs `work`, and lets no upgrade start meanwhile. @throws ShoalError `upgrade-in-progress` */
  whileIdle<T>(work: () => Promise<T>): Promise<T> {
    return this.#queue.run(async () => {
      this.#checkIdle();
      return await work();
    });
  }

  #checkIdle(): void {
    if (this.#upgrade?.view.endedAt !== null) return;
    throw new ShoalError('upgrade-in-progress', upgradeSummary(this.#upgrade.view), {
      hint: 'Wait for it: shoal upgrade show --follow',
    });
  }

  async #draft(
    { batch = '25%', timeoutSeconds = 120 }: Omit<OperationInput<'upgrade.start'>, 'version'>,
    { name, door }: Requester,
  ): Promise<StoredUpgrade> {
    const { maintenance, host, directory, version, now } = this.#deps;
    this.#checkIdle();
    maintenance.checkIdle();
    const packages = await readStagedPackages(directory);
    if (packages[0] !== undefined) checkControllers(this.#deps.roster?.members() ?? [], packages[0].version);
    const to = checkStaged(packages, { version, arch: process.arch, isPackaged: host !== undefined });
    const trusted = await readPackageKeys(this.#deps.keysFile);
    checkSignatures(packages, trusted);
    const view: UpgradeView = {
      id: randomBytes(8).toString('hex'),
      from: version,
      to,
      status: to === version ? 'agents' : 'controller',
      message: '',
      run: null,
      by: name,
      startedAt: now(),
      endedAt: null,
    };
    const origin = to === version ? controllerUpgrade(this.#upgrade) : undefined;
    return {
      view,
      ...(origin && { origin }),
      door,
      batch,
      seconds: timeoutSeconds,
      packages,
      keys: trusted,
      connected: this.#connected(),
      storeFormat,
    };
  }

  #connected(): number {
    return this.#deps.nodes.views().filter(({ connected }) => connected).length;
  }

  async #look({ id, startedAt }: UpgradeView): Promise<UpgradeFacts> {
    const { host, maintenance, version, now } = this.#deps;
    const state = await host?.state();
    return {
      version,
      storeFormat,
      ageMs: now() - startedAt,
      waitedMs: performance.now() - this.#waitingSince,
      connected: this.#connected(),
      host: state?.id === id ? state : undefined,
      run: maintenance.current().find(({ params }) => params['id'] === id),
    };
  }

  async #turn(): Promise<void> {
    const { host, logger } = this.#deps;
    const upgrade = this.#upgrade;
    if (upgrade?.view.endedAt !== null) return;
    this.#scheduler.in(turnMs);
    try {
      const step = nextStep(upgrade, await this.#look(upgrade.view));
      if (step === 'confirm') await host?.confirm(upgrade.view.id);
      else if (step === 'roll-back') await host?.rollBack(upgrade.view.id);
      else if (step === 'start-agents') await this.#startAgents(upgrade);
      else if (step !== 'wait') await this.#change(upgrade, step);
    } catch (error) {
      logger.error({ err: error }, 'upgrade not advanced; trying again');
    }
  }

  async #startAgents(upgrade: StoredUpgrade): Promise<void> {
    const { maintenance } = this.#deps;
    try {
      await maintenance.start(agentsRequest(upgrade, maintenance.requiredGateMs), {
        name: upgrade.view.by,
        door: upgrade.door,
      });
    } catch (error) {
      // For example, a rollout began while the controller was being upgraded.
      const message = `Waiting: ${messageOf(error)}`;
      if (message !== upgrade.view.message) await this.#change(upgrade, { message });
    }
  }

  #change(upgrade: StoredUpgrade, change: Partial<UpgradeView>): Promise<void> {
    const hasEnded =
      change.status === 'succeeded' || change.status === 'failed' || change.status === 'aborted';
    return this.#put({
      ...upgrade,
      view: { ...upgrade.view, ...change, endedAt: hasEnded ? this.#deps.now() : null },
    });
  }

  async #put(upgrade: StoredUpgrade): Promise<void> {
    const { store, timeline, logger } = this.#deps;
    const { id, status, by } = upgrade.view;
    const before = this.#upgrade?.view.status;
    await updateJson(store, upgradeKey, () => upgrade);
    this.#upgrade = upgrade;
    this.#scheduler.now();
    if (status === before) return;
    this.#waitingSince = performance.now();
    const text = upgradeSummary(upgrade.view);
    logger[status === 'failed' ? 'warn' : 'info']({ upgrade: id }, text);
    timeline.add({
      kind: 'maintenance',
      severity: status === 'failed' ? 'warning' : 'info',
      node: null,
      by,
      text,
      link: '/maintenance',
    });
  }
}
