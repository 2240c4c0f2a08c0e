import type { MethodDefinition } from '@grpc/grpc-js';

function method(name: string, isStream: boolean): MethodDefinition<string, string> {
  return {
    path: `/edge.Names/${name}`,
    requestStream: isStream,
    responseStream: isStream,
    requestSerialize: (text) => Buffer.from(text),
    requestDeserialize: String,
    responseSerialize: (text) => Buffer.from(text),
    responseDeserialize: String,
  };
}

/** A gRPC service that answers each message with its name: in a single call, or in a stream in both directions. */
export const names: Record<'ask' | 'talk', MethodDefinition<string, string>> = {
  ask: method('Ask', false),
  talk: method('Talk', true),
};
