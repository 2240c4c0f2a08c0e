/** The role of a user. Each role includes those before it. */
export type Role = 'viewer' | 'operator' | 'admin';

/** A part of the cluster. With both lists: these services at these locations. */
export type Scope = {
  /**
   * @minItems 1
   * @maxItems 100
   */
  readonly sites?: readonly string[];
  /**
   * @minItems 1
   * @maxItems 100
   */
  readonly services?: readonly string[];
};

/** What a person or a program may do. */
export interface Rights {
  readonly role: Role;
  /** Absent: the whole cluster. Administrators have no scope. */
  readonly scope?: Scope;
}

/** What a token or a Git source may do. */
export interface ProgramRights extends Rights {
  /** For an operator: the names of the blueprints that it may add. Absent: none. */
  readonly blueprints?: readonly string[];
}

/** `session`: a login by browser or `shoal login`. `token`: an API token. `certificate`: `admin-credentials.json`. */
export type CredentialKind = 'session' | 'token' | 'certificate';

/** The user who sent the request. */
export interface IdentityView extends Rights {
  readonly name: string;
}

/**
 * What an operation does for callers with a scope. `open`: the same as for others; `filtered`: it returns only what
 * is in the scope; `checked`: it is refused if it would affect anything outside; `sites`: like `checked`, and refused
 * if the scope names services; `personal`: it is about the caller's own account, and only for people; `refused`.
 */
export type ScopeRule = 'open' | 'filtered' | 'checked' | 'sites' | 'personal' | 'refused';

/** An operation of the controller, as `operations.list` returns it. */
export interface OperationDescription {
  readonly name: string;
  readonly summary: string;
  /** The least role that may use it. */
  readonly role: Role;
  readonly scope?: ScopeRule;
  /** It changes something and is therefore recorded in the audit log. */
  readonly changes: boolean;
  readonly stream: boolean;
  /** The route: `GET /api/v1/nodes`. */
  readonly http: string;
  /** JSON Schema. */
  readonly input: unknown;
  /** JSON Schema. Its references are resolved in the OpenAPI document. */
  readonly output: unknown;
}
