import { join } from 'node:path';
import {
  type ConsumerRule,
  consumerRulesOf,
  getOrAdd,
  kindOfService,
  type Logger,
  type ManifestService,
  originalNameIn,
  tokenRuleId,
} from '@shoal/common';
import { convergePaths } from '../converge/context/paths.js';
import type { Converger } from '../converge/converger.js';
import type { AgentConfig } from '../host/config.js';
import { KeyFiles, type KeyReader } from './key-files.js';
import type { LimitUse, SharedLimits } from './shared-limits.js';
import type { Bearer, TokenVerifier } from './token-verifier.js';

interface ConsumersDeps {
  readonly config: Pick<AgentConfig, 'dataDir' | 'supervisor'>;
  readonly converger: Pick<Converger, 'inForce' | 'lastOffered' | 'clusterCa'>;
  readonly limits: SharedLimits;
  readonly logger: Logger;
}

const rulesOf = (service: ManifestService): ConsumerRule[] => consumerRulesOf(service.params ?? {});

/** What this host's load balancers need to know their consumers, and to keep the cluster's limits. */
export class Consumers {
  readonly #deps: ConsumersDeps;
  readonly #verifiers = new Map<string, Promise<TokenVerifier>>();
  readonly keys: KeyFiles = new KeyFiles(() => this.#readers());

  constructor(deps: ConsumersDeps) {
    this.#deps = deps;
  }

  /** Call this when a change of services begins or ends. */
  servicesChanged(): void {
    this.keys.write().catch((err: unknown) => this.#deps.logger.error({ err }, 'API keys not written'));
  }

  /** `rule`: its `tokenRuleId`. Undefined: the token isn't valid. Rejects if that can't be found out. */
  async verify(rule: string, token: string): Promise<Bearer | undefined> {
    const create = (): Promise<TokenVerifier> => {
      const all = this.#balancers()
        .flatMap(rulesOf)
        .flatMap(({ tokens }) => tokens ?? []);
      const found = all.find((one) => tokenRuleId(one) === rule);
      if (found === undefined) throw new Error('no load balancer has this rule');
      // Loaded on demand, because most hosts verify no tokens.
      return import('./token-verifier.js').then(
        ({ TokenVerifier }) => new TokenVerifier(found, () => this.#deps.converger.clusterCa?.() ?? ''),
      );
    };
    return (await getOrAdd(this.#verifiers, rule, create)).verify(token);
  }

  /** See `SharedLimits.report`. `service`: its original name, as its templates have it. */
  allowances(service: string, uses: readonly LimitUse[]): number[] {
    const found = this.#balancers().find((one) => originalNameIn(one) === service);
    return found ? this.#deps.limits.report(found.name, uses) : [];
  }

  /** Those in force, and those that are about to be. */
  #balancers(): ManifestService[] {
    const { converger } = this.#deps;
    const all = [converger.inForce().manifest, converger.lastOffered].flatMap((one) => one?.services ?? []);
    return all.filter((service) => kindOfService(service) === 'load-balancer');
  }

  #readers(): KeyReader[] {
    const { config, converger } = this.#deps;
    const { manifest, services } = converger.inForce();
    return this.#balancers()
      .filter((service) => rulesOf(service).length > 0)
      .map((service) => {
        // HAProxy's chroot.
        const directory =
          config.supervisor === 'systemd'
            ? '/var/lib/haproxy'
            : convergePaths(config.dataDir).service(originalNameIn(service));
        const health = manifest?.services.includes(service)
          ? services.find(({ name }) => name === service.name)?.health?.url
          : undefined;
        return {
          path: join(directory, 'shoal-consumers'),
          statusUrl: health && new URL('/consumers', health).href,
        };
      });
  }
}
