import type { OperationDescription } from '@shoal/common';
import { acmeOperations } from './acme-operations.js';
import { additionOperations } from './addition-operations.js';
import { adoptionOperations } from './adoption-operations.js';
import { alertOperations } from './alert-operations.js';
import { apiTokenOperations } from './api-token-operations.js';
import { auditOperations } from './audit-operations.js';
import { backupOperations } from './backup-operations.js';
import { banOperations } from './ban-operations.js';
import { blueprintOperations } from './blueprint-operations.js';
import { certificateOperations } from './certificate-operations.js';
import { changeOperations } from './change-operations.js';
import { scopeRuleOf } from './check-permission.js';
import { cliLoginOperations } from './cli-login-operations.js';
import { clusterOperations } from './cluster-operations.js';
import { controllerChangeOperations } from './controller-change-operations.js';
import type { AnyOperation, OperationTable } from './definition.js';
import { driftOperations } from './drift-operations.js';
import { eventOperations } from './event-operations.js';
import { operationSchemas } from './generated/schemas.js';
import { gossipKeyOperations } from './gossip-key-operations.js';
import { hostCheckOperations } from './host-check-operations.js';
import { imageOperations } from './image-operations.js';
import { licenseOperations } from './license-operations.js';
import { maintenanceOperations } from './maintenance-operations.js';
import { nameOperations } from './name-operations.js';
import { packageOperations } from './package-operations.js';
import { recoveryOperations } from './recovery-operations.js';
import { rolloutOperations } from './rollout-operations.js';
import { withScopedParts } from './scoped-parts.js';
import { secondFactorOperations } from './second-factor-operations.js';
import { secretOperations } from './secret-operations.js';
import { signingKeyOperations } from './signing-key-operations.js';
import { systemUpdateOperations } from './system-update-operations.js';
import { takeoverOperations } from './takeover-operations.js';
import { telemetryOperations } from './telemetry-operations.js';
import { trafficOperations } from './traffic-operations.js';
import { underAttackOperations } from './under-attack-operations.js';
import { upgradeOperations } from './upgrade-operations.js';
import { userOperations } from './user-operations.js';

/** Prefix of all REST routes. */
export const restPrefix = '/api/v1';

/**
 * All operations of the controller. REST routes, the OpenAPI document, gRPC, roles and the audit log are
 * derived from this table.
 */
export const operationTable: OperationTable = {
  ...clusterOperations,
  ...licenseOperations,
  ...driftOperations,
  ...hostCheckOperations,
  ...adoptionOperations,
  ...nameOperations,
  ...gossipKeyOperations,
  ...takeoverOperations,
  ...controllerChangeOperations,
  ...cliLoginOperations,
  ...changeOperations,
  ...secretOperations,
  ...banOperations,
  ...certificateOperations,
  ...acmeOperations,
  ...signingKeyOperations,
  ...apiTokenOperations,
  ...secondFactorOperations,
  ...backupOperations,
  ...rolloutOperations,
  ...recoveryOperations,
  ...maintenanceOperations,
  ...systemUpdateOperations,
  ...blueprintOperations,
  ...telemetryOperations,
  ...trafficOperations,
  ...packageOperations,
  ...imageOperations,
  ...upgradeOperations,
  ...auditOperations,
  ...userOperations,
  ...additionOperations,
  ...eventOperations,
  ...alertOperations,
  ...underAttackOperations,
};

/** All rows, in the order in which they are listed. */
export const operations: readonly AnyOperation[] = Object.values(operationTable).map(withScopedParts);

const byName = new Map<string, AnyOperation>(operations.map((row) => [row.name, row]));

/** The row with this name. */
export function findOperation(name: string): AnyOperation | undefined {
  return byName.get(name);
}

/** True if the operation changes something: these are always audited. */
export function changes(row: AnyOperation): boolean {
  return !row.stream && row.audit !== undefined;
}

/** The table as `operations.list` returns it. */
export function describeOperations(): readonly OperationDescription[] {
  return operations.map((row) => ({
    name: row.name,
    summary: row.summary,
    role: row.role,
    scope: scopeRuleOf(row),
    changes: changes(row),
    stream: row.stream,
    http: `${row.http.method} ${restPrefix}${row.http.path}`,
    input: operationSchemas[row.name].input,
    output: operationSchemas[row.name].output,
  }));
}
