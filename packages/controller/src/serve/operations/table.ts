import type {
  ChangeOperations,
  ClusterOperations,
  DriftOperations,
  EventOperations,
  OperationDescription,
  OperationName,
  OperationTypes,
  RolloutOperations,
  TakeoverOperations,
  TelemetryOperations,
  TrafficOperations,
} from '@shoal/common';
import { type AnyOperation, type Rows, restPrefix } from '../../records/feature/rows.js';
import { changeOperations } from './change-operations.js';
import { scopeRuleOf } from './check-permission.js';
import { clusterOperations } from './cluster-operations.js';
import type { CoreOperationDeps } from './deps.js';
import { driftOperations } from './drift-operations.js';
import { eventOperations } from './event-operations.js';
import { operationSchemas } from './generated/schemas.js';
import { rolloutOperations } from './rollout-operations.js';
import { type ScopeFeatures, withScopedDeps } from './scoped-deps.js';
import { takeoverOperations } from './takeover-operations.js';
import { telemetryOperations } from './telemetry-operations.js';
import { trafficOperations } from './traffic-operations.js';

/** In bytes: enough for the longest spec and blueprint that the schemas allow. */
export const largestRequest: number = 4 * 1024 * 1024;

/** The rows that belong to no feature, or join several. */
export const coreRows: Rows<
  ClusterOperations &
    DriftOperations &
    TakeoverOperations &
    ChangeOperations &
    RolloutOperations &
    TelemetryOperations &
    TrafficOperations &
    EventOperations,
  CoreOperationDeps
> = {
  ...clusterOperations,
  ...driftOperations,
  ...takeoverOperations,
  ...changeOperations,
  ...rolloutOperations,
  ...telemetryOperations,
  ...trafficOperations,
  ...eventOperations,
};

/** Makes the table from a row for every operation. REST routes, OpenAPI, gRPC, roles and the audit log follow from it. */
export function createTable<Deps extends CoreOperationDeps>(
  rows: Rows<OperationTypes, Deps>,
  scopeFeatures: ScopeFeatures<Deps>,
): readonly AnyOperation<Deps>[] {
  // In the order of `OperationTypes`, so that it doesn't depend on that of the features.
  return (Object.keys(operationSchemas) as OperationName[]).map((name) => {
    const row = rows[name];
    return withScopedDeps({ ...row, name, stream: 'watch' in row } as AnyOperation<Deps>, scopeFeatures);
  });
}

/** True if the operation changes something: these are always audited. */
export function changes(row: AnyOperation): boolean {
  return !row.stream && row.audit !== undefined;
}

/** A row as `operations.list` returns it. */
export function describeOperation(row: AnyOperation): OperationDescription {
  return {
    name: row.name,
    summary: row.summary,
    role: row.role,
    scope: scopeRuleOf(row),
    changes: changes(row),
    stream: row.stream,
    http: `${row.http.method} ${restPrefix}${row.http.path}`,
    input: operationSchemas[row.name].input,
    output: operationSchemas[row.name].output,
  };
}
