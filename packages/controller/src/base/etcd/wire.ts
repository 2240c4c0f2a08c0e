import { fromJSON, type MethodDefinition, type ServiceDefinition } from '@grpc/proto-loader';

/** The fields of etcd's v3 API that Shoal uses: number, type, and whether it is a list. */
const messages: Record<string, Record<string, readonly [number, string, 'repeated'?]>> = {
  Empty: {},
  Header: { cluster: [1, 'uint64'], member: [2, 'uint64'], revision: [3, 'int64'] },
  Pair: {
    key: [1, 'bytes'],
    createRevision: [2, 'int64'],
    modRevision: [3, 'int64'],
    value: [5, 'bytes'],
    lease: [6, 'int64'],
  },
  Span: { from: [1, 'bytes'], to: [2, 'bytes'] },
  Read: {
    from: [1, 'bytes'],
    to: [2, 'bytes'],
    limit: [3, 'int64'],
    revision: [4, 'int64'],
    local: [7, 'bool'],
    keysOnly: [8, 'bool'],
  },
  Found: { header: [1, 'Header'], pairs: [2, 'Pair', 'repeated'], count: [4, 'int64'] },
  Put: { key: [1, 'bytes'], value: [2, 'bytes'], lease: [3, 'int64'] },
  Condition: {
    target: [2, 'int32'],
    key: [3, 'bytes'],
    createRevision: [5, 'int64'],
    modRevision: [6, 'int64'],
  },
  Step: { read: [1, 'Read'], put: [2, 'Put'], remove: [3, 'Span'] },
  Steps: {
    when: [1, 'Condition', 'repeated'],
    steps: [2, 'Step', 'repeated'],
    otherwise: [3, 'Step', 'repeated'],
  },
  Result: { found: [1, 'Found'] },
  Results: { header: [1, 'Header'], succeeded: [2, 'bool'], results: [3, 'Result', 'repeated'] },
  Grant: { seconds: [1, 'int64'], lease: [2, 'int64'] },
  LeaseId: { lease: [1, 'int64'] },
  TimeLeft: { seconds: [3, 'int64'] },
  Watched: { from: [1, 'bytes'], to: [2, 'bytes'], revision: [3, 'int64'] },
  StartWatch: { start: [1, 'Watched'] },
  Events: { canceled: [4, 'bool'], events: [11, 'Empty', 'repeated'] },
  MemberStatus: {
    header: [1, 'Header'],
    version: [2, 'string'],
    sizeBytes: [3, 'int64'],
    leader: [4, 'uint64'],
    errors: [8, 'string', 'repeated'],
  },
  Login: { user: [1, 'string'], password: [2, 'string'] },
  Token: { token: [2, 'string'] },
};

interface Header {
  readonly cluster: number;
  readonly member: number;
  readonly revision: number;
}

/** A key and its value as etcd has them. */
export interface Pair {
  readonly key: Buffer;
  readonly value: Buffer;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly lease: number;
}

/** The answer to a read. `count`: all keys in the range, regardless of the limit. */
export interface RangeResponse {
  readonly header: Header;
  readonly pairs: readonly Pair[];
  readonly count: number;
}

/** What each method returns. */
export interface Answers {
  'KV/Range': RangeResponse;
  'KV/Txn': { header: Header; succeeded: boolean; results: { found: RangeResponse }[] };
  'Lease/LeaseGrant': object;
  'Lease/LeaseRevoke': object;
  'Lease/LeaseKeepAlive': { seconds: number };
  'Watch/Watch': { canceled: boolean; events: object[] };
  'Maintenance/Status': {
    header: Header;
    version: string;
    sizeBytes: number;
    leader: number;
    errors: string[];
  };
  'Auth/Authenticate': { token: string };
}

/** A service of etcd and one of its methods. */
export type Method = keyof Answers;

const methods: Record<Method, readonly [string, string]> = {
  'KV/Range': ['Read', 'Found'],
  'KV/Txn': ['Steps', 'Results'],
  'Lease/LeaseGrant': ['Grant', 'Empty'],
  'Lease/LeaseRevoke': ['LeaseId', 'Empty'],
  'Lease/LeaseKeepAlive': ['LeaseId', 'TimeLeft'],
  'Watch/Watch': ['StartWatch', 'Events'],
  'Maintenance/Status': ['Empty', 'MemberStatus'],
  'Auth/Authenticate': ['Login', 'Token'],
};

/** Values of `Condition.target`. */
export const targets = { createRevision: 1, modRevision: 2 } as const;

function mapValues<A, B>(record: Record<string, A>, map: (value: A) => B): Record<string, B> {
  return Object.fromEntries(Object.entries(record).map(([name, value]) => [name, map(value)]));
}

const nested = {
  ...mapValues(messages, (fields) => ({
    fields: mapValues(fields, ([id, type, rule]) => ({ id, type, ...(rule && { rule }) })),
  })),
  Etcd: {
    methods: mapValues(methods, ([requestType, responseType]) => ({
      requestType,
      responseType,
      comment: '',
    })),
  },
};
const service = fromJSON({ nested }, { longs: Number, defaults: true })['Etcd'] as ServiceDefinition;

/** Path, encoder and decoder of a method: the first arguments of a call with grpc-js. */
export function wireOf<M extends Method>(
  method: M,
): [string, (request: object) => Buffer, (bytes: Buffer) => Answers[M]] {
  const { requestSerialize, responseDeserialize } = service[method] as MethodDefinition<object, Answers[M]>;
  return [`/etcdserverpb.${method}`, requestSerialize, responseDeserialize];
}
