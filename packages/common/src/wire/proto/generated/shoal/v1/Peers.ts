// Original file: shoal/v1/peers.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { PeerData as _shoal_v1_PeerData, PeerData__Output as _shoal_v1_PeerData__Output } from '../../shoal/v1/PeerData.js';
import type { PeerRequest as _shoal_v1_PeerRequest, PeerRequest__Output as _shoal_v1_PeerRequest__Output } from '../../shoal/v1/PeerRequest.js';

/**
 * Calls between the controllers of one cluster. The caller needs a controller's certificate and must be in the roster.
 * 
 * A follower also forwards `Enrollment` and `Operations` to the leader. Those calls and `Http` describe the real
 * client as JSON in the metadata "shoal-client-bin". They are never forwarded again.
 */
export interface PeersClient extends grpc.Client {
  /**
   * Runs the handler with this name. A call has one response, a stream has any number.
   */
  Ask(argument: _shoal_v1_PeerRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_shoal_v1_PeerData__Output>;
  Ask(argument: _shoal_v1_PeerRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_shoal_v1_PeerData__Output>;
  /**
   * Runs the handler with this name. A call has one response, a stream has any number.
   */
  ask(argument: _shoal_v1_PeerRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_shoal_v1_PeerData__Output>;
  ask(argument: _shoal_v1_PeerRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_shoal_v1_PeerData__Output>;
  
  /**
   * Carries one HTTP/1.1 request to the leader, and its response. The leader accepts by sending its metadata.
   */
  Http(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_shoal_v1_PeerData, _shoal_v1_PeerData__Output>;
  Http(options?: grpc.CallOptions): grpc.ClientDuplexStream<_shoal_v1_PeerData, _shoal_v1_PeerData__Output>;
  /**
   * Carries one HTTP/1.1 request to the leader, and its response. The leader accepts by sending its metadata.
   */
  http(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_shoal_v1_PeerData, _shoal_v1_PeerData__Output>;
  http(options?: grpc.CallOptions): grpc.ClientDuplexStream<_shoal_v1_PeerData, _shoal_v1_PeerData__Output>;
  
}

/**
 * Calls between the controllers of one cluster. The caller needs a controller's certificate and must be in the roster.
 * 
 * A follower also forwards `Enrollment` and `Operations` to the leader. Those calls and `Http` describe the real
 * client as JSON in the metadata "shoal-client-bin". They are never forwarded again.
 */
export interface PeersHandlers extends grpc.UntypedServiceImplementation {
  /**
   * Runs the handler with this name. A call has one response, a stream has any number.
   */
  Ask: grpc.handleServerStreamingCall<_shoal_v1_PeerRequest__Output, _shoal_v1_PeerData>;
  
  /**
   * Carries one HTTP/1.1 request to the leader, and its response. The leader accepts by sending its metadata.
   */
  Http: grpc.handleBidiStreamingCall<_shoal_v1_PeerData__Output, _shoal_v1_PeerData>;
  
}

export interface PeersDefinition extends grpc.ServiceDefinition {
  Ask: MethodDefinition<_shoal_v1_PeerRequest, _shoal_v1_PeerData, _shoal_v1_PeerRequest__Output, _shoal_v1_PeerData__Output>
  Http: MethodDefinition<_shoal_v1_PeerData, _shoal_v1_PeerData, _shoal_v1_PeerData__Output, _shoal_v1_PeerData__Output>
}
