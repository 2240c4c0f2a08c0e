import type { handleServerStreamingCall, handleUnaryCall, Server } from '@grpc/grpc-js';
import type { HealthImplementation } from 'grpc-health-check';
import type { GrpcService } from '../link/grpc-server.js';
import { lateMethod, loadHealth, servicesIn } from './library-service.js';

/** How often the status is checked while someone watches it, ms. */
const watchMs = 1000;

/**
 * `grpc.health.v1`, for everyone. The server and all `services` are serving while `checkReady` resolves, like `/readyz`.
 */
export function healthService(services: readonly string[], checkReady: () => Promise<unknown>): GrpcService {
  let loaded: (GrpcService & { readonly health: HealthImplementation }) | undefined;
  const load = () => {
    if (loaded !== undefined) return loaded;
    const health = new (loadHealth().HealthImplementation)();
    loaded = {
      health,
      ...(servicesIn(health as { addToServer(server: Pick<Server, 'addService'>): void })[0] as GrpcService),
    };
    return loaded;
  };
  let status: 'SERVING' | 'NOT_SERVING' | undefined;
  let checking: Promise<void> | undefined;
  const update = async (): Promise<void> => {
    const found = await checkReady().then(
      () => 'SERVING' as const,
      () => 'NOT_SERVING' as const,
    );
    checking = undefined;
    if (found !== status) for (const name of ['', ...services]) load().health.setStatus(name, found);
    status = found;
  };
  const check = (): Promise<void> => (checking ??= update());
  const unary =
    (name: string): handleUnaryCall<unknown, unknown> =>
    (call, callback) =>
      void check().then(() => (load().handlers[name] as handleUnaryCall<unknown, unknown>)(call, callback));
  let watchers = 0;
  let timer: NodeJS.Timeout | undefined;
  const Watch: handleServerStreamingCall<unknown, unknown> = async (call) => {
    await check();
    if (call.cancelled) return;
    watchers += 1;
    if (watchers === 1) timer = setInterval(check, watchMs).unref();
    call.once('cancelled', () => {
      watchers -= 1;
      if (watchers === 0) clearInterval(timer);
    });
    (load().handlers['watch'] as handleServerStreamingCall<unknown, unknown>)(call);
  };
  const method = (name: string, streams: 'none' | 'responses') =>
    lateMethod(`/grpc.health.v1.Health/${name}`, streams, () => load().definition);
  return {
    definition: {
      Check: method('Check', 'none'),
      List: method('List', 'none'),
      Watch: method('Watch', 'responses'),
    },
    handlers: { Check: unary('check'), List: unary('list'), Watch },
  };
}
