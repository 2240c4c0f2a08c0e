/** Stands for a status that blames the caller. It counts as 4xx, and `outcomeOf` takes it for neither good nor bad. */
const callerFault = 429;

/** By their codes: each status of gRPC, and the HTTP status that it counts as. Only 5xx blames the server. */
const statuses = [
  ['OK', 200],
  ['CANCELLED', callerFault],
  ['UNKNOWN', 500],
  ['INVALID_ARGUMENT', callerFault],
  ['DEADLINE_EXCEEDED', 504],
  ['NOT_FOUND', callerFault],
  ['ALREADY_EXISTS', callerFault],
  ['PERMISSION_DENIED', callerFault],
  ['RESOURCE_EXHAUSTED', callerFault],
  ['FAILED_PRECONDITION', callerFault],
  ['ABORTED', callerFault],
  ['OUT_OF_RANGE', callerFault],
  ['UNIMPLEMENTED', 501],
  ['INTERNAL', 500],
  ['UNAVAILABLE', 503],
  ['DATA_LOSS', 500],
  ['UNAUTHENTICATED', callerFault],
] as const;

export interface GrpcStatus {
  /** `NOT_FOUND` */
  readonly name: string;
  /** The HTTP status that it counts as. */
  readonly status: number;
}

const byCode = new Map(statuses.map(([name, status], code) => [`${code}`, { name, status }]));

/** What a value of `grpc-status` means. Like gRPC's clients, it takes any other value for UNKNOWN. */
export function grpcStatusOf(code: string): GrpcStatus {
  return byCode.get(code) ?? { name: 'UNKNOWN', status: 500 };
}

/** How a call counts that only Shoal made, to a method that the service needn't have. */
export function optionalCallStatus({ name, status }: GrpcStatus): number {
  return name === 'UNIMPLEMENTED' ? callerFault : status;
}
