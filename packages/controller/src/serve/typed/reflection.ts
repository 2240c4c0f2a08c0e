import { EventEmitter } from 'node:events';
import type { ServerDuplexStream } from '@grpc/grpc-js';
import { toServiceError, whenWritable } from '@shoal/common';
import type { GrpcService } from '../link/grpc-server.js';
import { describeFile, googleFiles, healthFile } from './descriptors.js';
import { lateMethod, servicesIn } from './library-service.js';
import type { Api } from './model.js';

type Call = ServerDuplexStream<unknown, unknown>;

/** Many tools still use the older one. The package adds them in this order. */
const versions = ['v1', 'v1alpha'];

/** Server reflection for the typed methods and health. `authenticate` rejects callers that may not use the API. */
export function reflectionService(api: () => Api, authenticate: (call: Call) => Promise<void>): GrpcService {
  let loading: Promise<void> | undefined;
  let loaded: readonly GrpcService[] = [];
  const serve = async (call: Call, version: number): Promise<void> => {
    const left = new AbortController();
    call.once('cancelled', () => left.abort());
    await authenticate(call);
    loading ??= load(api()).then((services) => {
      loaded = services;
    });
    await loading;
    // The package would answer without waiting for the client to read, so it gets one request at a time.
    const relay = Object.assign(new EventEmitter(), { write: (response: unknown) => call.write(response) });
    const answer = loaded[version]?.handlers['ServerReflectionInfo'] as (stream: unknown) => void;
    answer(relay);
    for await (const request of call.iterator({ destroyOnReturn: false })) {
      relay.emit('data', request);
      if (call.writableNeedDrain) await whenWritable(call, left.signal);
    }
    call.end();
  };
  const entries = <T>(make: (name: string, index: number) => T): Record<string, T> =>
    Object.fromEntries(versions.map((name, index) => [name, make(name, index)]));
  return {
    definition: entries((name, index) =>
      lateMethod(
        `/grpc.reflection.${name}.ServerReflection/ServerReflectionInfo`,
        'both',
        () => loaded[index]?.definition,
      ),
    ),
    handlers: entries((_, index) => (call: Call) => {
      serve(call, index).catch(
        (thrown: unknown) => call.destroyed || call.emit('error', toServiceError(thrown)),
      );
    }),
  };
}

async function load({ files }: Api): Promise<GrpcService[]> {
  const { ReflectionService } = await import('@grpc/reflection');
  const { FileDescriptorProto } = (await import('protobufjs/ext/descriptor.js')).default;
  const fileDescriptorProtos = [...googleFiles(), healthFile(), ...files.map(describeFile)].map((file) =>
    FileDescriptorProto.encode(FileDescriptorProto.fromObject(file)).finish(),
  );
  return servicesIn(new ReflectionService({ api: { fileDescriptorProtos } } as never));
}
