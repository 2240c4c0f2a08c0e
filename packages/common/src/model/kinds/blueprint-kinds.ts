/** What a blueprint can declare itself to be. docs/reference/blueprints.md says what follows from each. */
export const blueprintKinds = [
  'load-balancer',
  'gateway',
  'application',
  'container-application',
  'login-proxy',
  'identity-server',
  'sql-database',
  'key-value-store',
  'key-value-client',
  'directory-server',
  'directory-client',
  'shared-folders',
  'floating-address',
  'dns-updater',
  'ban-enforcer',
  'key-files',
  'adopted',
  'other',
] as const;

export type BlueprintKind = (typeof blueprintKinds)[number];
