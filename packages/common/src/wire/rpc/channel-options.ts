import type { ChannelOptions } from '@grpc/grpc-js';
import { controllerServerName } from './server-name.js';

/**
 * Options for all gRPC connections to a controller. The proxies in `http_proxy` and `grpc_proxy` aren't used,
 * because they are for internet access and usually can't reach the controller.
 */
export const controllerChannelOptions: ChannelOptions = {
  'grpc.ssl_target_name_override': controllerServerName,
  'grpc.enable_http_proxy': 0,
  'grpc.enable_channelz': 0,
};
