import type { Logger, NodeView, Notice, ShutdownStack } from '@shoal/common';
import type { FastifyInstance } from 'fastify';
import type { Registry } from 'prom-client';
import type { ResolvedScope } from '../../base/callers/resolved-scope.js';
import type { Section } from '../../base/config/base-config.js';
import { keys, overlap } from '../../base/store/keys.js';
import type { AlertCodes, Condition } from './condition.js';
import { ContainedFailures, failureNotice } from './contained-failures.js';
import type { Feature, OpenedFeature } from './feature.js';
import type { Rows } from './rows.js';

/** A feature whose types the list has checked. */
type Listed = Feature<object, object, object, object, object, object>;

/** The features of one term, taken together. */
export interface OpenFeatures<All> {
  /** What they were given, and what they built. */
  readonly parts: All;
  /** A feature that fails adds a notice about that instead of its own. */
  notices(nodes: readonly NodeView[], isScoped: boolean): Promise<Notice[]>;
  conditions(): Promise<Condition[]>;
  addRoutes(app: FastifyInstance): Promise<void>;
  addMetrics(registry: Registry): void;
  /** Call it once both ports serve. */
  serve(): Promise<void>;
}

/** Features in their order. The types are those of `Feature`, added up; `All` also has what is `Context`. */
export class FeatureList<
  Context extends object,
  All = Context,
  OperationDeps = unknown,
  Group = unknown,
  File = unknown,
  Config = unknown,
> {
  /** Only for `typeof`. */
  declare readonly types?: { all: All; operationDeps: OperationDeps; file: File; config: Config };
  readonly #features: readonly Listed[];

  constructor(features: readonly Listed[] = []) {
    this.#features = features;
  }

  /**
   * The list with one more feature. It compiles only if all that the feature needs is given, or built before it.
   * @throws Error if one of its rows claims to respect scopes, but it has no scoped view; or if one of its store
   * keys or alert codes is taken
   */
  add<P, U, G, F, C>(
    feature: Feature<All & { readonly config: NoInfer<C> }, P, U, G, F, C>,
  ): FeatureList<
    Context,
    All & P & { readonly config: C },
    OperationDeps & U,
    Group & G,
    File & F,
    Config & C
  > {
    const rows = Object.entries<{ readonly scope?: string }>(feature.operations ?? {});
    const [name] = rows.find(([, { scope = 'open' }]) => scope !== 'open') ?? [];
    if (name !== undefined && feature.scoped === undefined)
      throw new Error(
        `${name} accepts callers with a scope, but the feature ${feature.name} has no scoped view`,
      );
    const takenKeys = [...Object.values(keys), ...this.#features.flatMap(({ storeKeys = [] }) => storeKeys)];
    const taken =
      feature.storeKeys?.find((key) => takenKeys.some((other) => overlap(key, other))) ??
      Object.keys(feature.alertCodes ?? {}).find((code) => code in this.alertCodes);
    if (taken !== undefined) throw new Error(`The feature ${feature.name} declares ${taken}, which is taken`);
    return new FeatureList([...this.#features, feature as unknown as Listed]);
  }

  get alertCodes(): AlertCodes {
    return Object.assign({}, ...this.#features.map(({ alertCodes }) => alertCodes));
  }

  get settings(): readonly Section<File, Config>[] {
    return this.#features.flatMap(({ settings }) => settings ?? []) as unknown as Section<File, Config>[];
  }

  get operations(): Rows<Group, OperationDeps> {
    return Object.assign({}, ...this.#features.map(({ operations }) => operations));
  }

  /** What replaces their parts for a caller with a scope. */
  scoped(parts: OperationDeps, scope: ResolvedScope): Partial<OperationDeps> {
    return Object.assign({}, ...this.#features.map(({ scoped }) => scoped?.(parts as object, scope)));
  }

  /** Opens and starts them in order. They end with `stops`. */
  async open(
    context: Context & { readonly config: Config; readonly logger: Logger },
    stops: ShutdownStack,
  ): Promise<OpenFeatures<All>> {
    let parts: object = context;
    const all: (OpenedFeature<object> & { readonly name: string })[] = [];
    for (const { name, open } of this.#features) {
      const opened = await open(parts);
      parts = { ...parts, ...opened.parts };
      all.push({ ...opened, name });
      if (opened.running !== undefined) await stops.start(name, opened.running);
    }
    const failures = new ContainedFailures(context.logger);
    // After a failure the last conditions stay, or their alerts would be sent as resolved.
    const conditions = new Map<string, readonly Condition[]>();
    const failedAlerts = new Map<string, Notice[]>();
    return {
      parts: parts as All,
      async notices(nodes, isScoped) {
        const found = all.map(({ name, notices, scopedNotices }) =>
          failures.notices(name, () => (isScoped ? scopedNotices : notices)?.(nodes)),
        );
        return [...(await Promise.all(found)), ...failedAlerts.values()].flat();
      },
      async conditions() {
        const checks = all.map(async (one) => {
          const source = `the alerts of ${one.name}`;
          const result = await failures.attempt(source, () => one.conditions?.() ?? []);
          failedAlerts.set(source, result === undefined ? [failureNotice(source)] : []);
          if (result !== undefined) conditions.set(source, result.value);
          return conditions.get(source) ?? [];
        });
        return (await Promise.all(checks)).flat();
      },
      async addRoutes(app) {
        for (const { routes } of all) await routes?.(app);
      },
      addMetrics(registry) {
        for (const { metrics } of all) metrics?.(registry);
      },
      async serve() {
        for (const { name, serving } of all) if (serving !== undefined) await stops.start(name, serving);
      },
    };
  }
}
