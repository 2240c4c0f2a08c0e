import type { Integer } from '../../base/numbers.js';
import type {
  ApplyResult,
  EditedSpec,
  Plan,
  RevisionDetail,
  RevisionDiff,
  RevisionView,
} from '../views/revision-views.js';
import type { CommitOptions, ListLimit, Name, NodeNames, RevisionNumber, WayBackOptions } from './inputs.js';

/** @maxLength 500 @pattern ^/[!-~]*$ */
type UrlPath = string;

/** A blueprint from a spec's folder. */
export type AttachedBlueprint = {
  /** Name of its folder, for error messages. @maxLength 500 @default blueprint */
  readonly file?: string;
  /** The text of each file, by path: `blueprint.yaml`, `templates/NAME`. @maxProperties 500 */
  readonly files?: Readonly<Record<string, string>>;
};

/** A YAML or JSON file that SOPS has encrypted for the cluster's recipient. */
export type SecretFile = {
  /** Its name, for error messages. @maxLength 500 @default secrets.sops.yaml */
  readonly file?: string;
  /** Its content, still encrypted. */
  readonly text?: string;
};

/** @writeOnly */
type SecretValue = string;

/** What a spec brings along. Only what it uses is stored, together with its revision. */
export type SpecAttachments = {
  /** They take precedence over other versions. A new one needs the right to add it. @maxItems 50 */
  blueprints?: readonly AttachedBlueprint[];
  /** Values of secrets, by name. A later file takes precedence. @maxItems 50 */
  secretFiles?: readonly SecretFile[];
  /** Values of secrets to create, by name. A name that exists is refused. @maxProperties 1000 @writeOnly */
  newSecrets?: Readonly<Record<string, SecretValue>>;
};

type SpecInput = SpecAttachments & {
  /** The spec as YAML (cluster.yaml). @maxLength 900000 */
  spec: string;
  /** Name of the spec's file, for error messages. @maxLength 500 @default cluster.yaml */
  file?: string;
  /**
   * References from `upload.add`, by service, which are written into the spec. Other services keep their current upload,
   * unless the spec names a source. @maxProperties 100
   */
  uploads?: Readonly<Record<string, string>>;
  /**
   * The revision of which `spec` is an edit, from `spec.edit`. Only the edited services and those in `uploads` change,
   * and newer changes of other services are kept. Default: the whole spec is meant.
   */
  editOf?: RevisionNumber;
};

/** @maxLength 1000 */
type PathSegment = string;

/** A change at one place of the spec. */
type SpecEdit = {
  /** `set` creates missing mappings on its way. `append` adds to a list what it lacks. `remove` accepts a missing key. */
  op: 'set' | 'append' | 'remove';
  /** Keys and indexes, such as `["services", "web", "params", "port"]`. @minItems 1 @maxItems 50 */
  path: readonly PathSegment[];
  /** For `set` and `append`. */
  value?: unknown;
};

/** Specs and their revisions. */
export interface ChangeOperations {
  /**
   * Starts from the revision that runs or is being rolled out, and keeps its comments, order and other lines. It stores
   * nothing: pass the result to `spec.plan` and `spec.apply`.
   */
  'spec.edit': {
    input: {
      /** The request is refused if this is no longer the newest revision. Default: the newest. @minimum 0 */
      basedOn?: Integer;
      /** Edit this revision: `editOf` of an earlier answer. */
      editOf?: RevisionNumber;
      /** In this order. Without any, the spec is returned as it is. @maxItems 1000 */
      edits: readonly SpecEdit[];
      /** Before the edits, rename a service, also in all references to it. */
      rename?: {
        /** @maxLength 63 */
        from: string;
        /** @maxLength 63 */
        to: string;
      };
      /** Also find the problems of the result, and the ports that change. Neither nodes nor registries are asked. */
      check?: boolean;
      /** As for `spec.apply`. `check` assumes that they exist, and ignores their values. @maxProperties 1000 @writeOnly */
      newSecrets?: Readonly<Record<string, SecretValue>>;
    };
    output: EditedSpec;
  };
  'spec.plan': {
    input: SpecInput & {
      /** Let the nodes do a dry run. */
      onNodes?: boolean;
      /** Only these nodes do a dry run. Default: all. */
      nodes?: NodeNames;
    };
    output: Plan;
  };
  /**
   * A plan for specs that nobody has approved yet, such as those of pull requests. It decrypts no file, and a tag keeps
   * the image that it has now. Like a plan, it refuses a new version of a blueprint that the caller may not add.
   */
  'spec.preview': { input: SpecInput; output: Plan };
  'spec.apply': {
    input: SpecInput &
      CommitOptions &
      WayBackOptions & {
        /** Apply it even if it removes running services or reverts changes of others. */
        confirmed?: boolean;
        /** Apply it even if it reverts changes of others. Removing services still needs `confirmed`. */
        allowReverts?: boolean;
        /** Paths at and below which answers may move from 2xx to 3xx or 4xx, for this rollout only. @maxItems 100 */
        accept?: readonly UrlPath[];
      };
    output: ApplyResult;
  };
  /**
   * The blueprints and images of that revision are restored too. Default of `reason`: that the revision was restored.
   */
  'spec.restore': {
    input: CommitOptions &
      WayBackOptions & {
        revision: RevisionNumber;
        /** Only these services. One that the revision lacks is removed. Default: the whole spec. @minItems 1 @maxItems 1000 */
        services?: readonly Name[];
        /** Restore `network`, `offSite` and `hostsFile`, and leave the services alone that `services` doesn't name. */
        settings?: boolean;
      };
    output: ApplyResult;
  };
  /**
   * Changes only the count, in the revision that runs or is being rolled out. Its blueprints, secrets and images
   * stay.
   */
  'service.scale': {
    input: CommitOptions & {
      /** @maxLength 63 */
      name: string;
      /** @minimum 0 @maximum 10000 */
      count: Integer;
    };
    output: ApplyResult;
  };

  'revision.list': { input: ListLimit; output: { revisions: readonly RevisionView[] } };
  'revision.get': {
    input: {
      /** Default: the newest. */
      number?: RevisionNumber;
      /** Also return `restoreWarnings`. Default: false. */
      forRestore?: boolean;
    };
    output: RevisionDetail;
  };
  'revision.diff': {
    input: {
      /** Default: the revision before `to`. @minimum 0 */
      from?: Integer;
      /** Default: the newest. */
      to?: RevisionNumber;
    };
    output: RevisionDiff;
  };
}
