import { createRequire } from 'node:module';
import type { MethodDefinition, Server, ServiceDefinition } from '@grpc/grpc-js';
import type { GrpcService } from '../link/grpc-server.js';

/** The services that one of the gRPC project's packages would add to a server. */
export function servicesIn(library: {
  addToServer(server: Pick<Server, 'addService'>): void;
}): GrpcService[] {
  const services: GrpcService[] = [];
  library.addToServer({ addService: (definition, handlers) => void services.push({ definition, handlers }) });
  return services;
}

/** A method that is offered before its package is loaded: those parse `.proto` files, which would delay the start. */
export function lateMethod(
  path: string,
  streams: 'none' | 'responses' | 'both',
  load: () => ServiceDefinition | undefined,
): MethodDefinition<unknown, unknown> {
  const loaded = () => load()?.[path.replace(/.*\//, '')] as MethodDefinition<unknown, unknown>;
  return {
    path,
    requestStream: streams === 'both',
    responseStream: streams !== 'none',
    requestSerialize: (request) => loaded().requestSerialize(request),
    requestDeserialize: (bytes) => loaded().requestDeserialize(bytes),
    responseSerialize: (response) => loaded().responseSerialize(response),
    responseDeserialize: (bytes) => loaded().responseDeserialize(bytes),
  };
}

/*
 * Both branches are needed: in a CommonJS bundle, the bundler resolves the literal `require`; an ES module has none.
 */

export const loadHealth = (): typeof import('grpc-health-check') =>
  typeof require === 'function'
    ? require('grpc-health-check')
    : createRequire(import.meta.url)('grpc-health-check');
