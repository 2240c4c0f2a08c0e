// A gRPC server like test/interop/grpc-server. PORT, NAME (its package) and FAULT configure it.
// Unlike that one, it has no health service, and exits at once when it is asked to stop.
import {
  type MethodDefinition,
  Server,
  ServerCredentials,
  type ServerUnaryCall,
  type ServerWritableStream,
  type sendUnaryData,
  status,
} from '@grpc/grpc-js';

const { PORT, NAME, FAULT } = process.env;
const empty = Buffer.alloc(0);
const same = (message: Buffer): Buffer => message;
const method = (name: string, responseStream: boolean): MethodDefinition<Buffer, Buffer> => ({
  ...{ path: `/${NAME}.Stock/${name}`, requestStream: false, responseStream },
  ...{ requestSerialize: same, requestDeserialize: same, responseSerialize: same, responseDeserialize: same },
});

const server = new Server();
server.addService(
  { get: method('Get', false), list: method('List', true), watch: method('Watch', true) },
  {
    get(call: ServerUnaryCall<Buffer, Buffer>, answer: sendUnaryData<Buffer>) {
      if (call.metadata.get('missing').length > 0) answer({ code: status.NOT_FOUND });
      else if (FAULT === 'internal') answer({ code: status.INTERNAL });
      else if (FAULT !== 'hang') answer(null, empty);
    },
    list(call: ServerWritableStream<Buffer, Buffer>) {
      for (let sent = 0; sent < 3; sent++) call.write(empty);
      if (FAULT === 'late') call.emit('error', { code: status.DATA_LOSS });
      else call.end();
    },
    watch: (call: ServerWritableStream<Buffer, Buffer>) => call.write(empty),
  },
);
server.bindAsync(`0.0.0.0:${PORT}`, ServerCredentials.createInsecure(), (error) => {
  if (error) throw error;
});
