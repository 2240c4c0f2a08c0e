import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { PeerData as _shoal_v1_PeerData, PeerData__Output as _shoal_v1_PeerData__Output } from './shoal/v1/PeerData.js';
import type { PeerRequest as _shoal_v1_PeerRequest, PeerRequest__Output as _shoal_v1_PeerRequest__Output } from './shoal/v1/PeerRequest.js';
import type { PeersClient as _shoal_v1_PeersClient, PeersDefinition as _shoal_v1_PeersDefinition } from './shoal/v1/Peers.js';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  shoal: {
    v1: {
      PeerData: MessageTypeDefinition<_shoal_v1_PeerData, _shoal_v1_PeerData__Output>
      PeerRequest: MessageTypeDefinition<_shoal_v1_PeerRequest, _shoal_v1_PeerRequest__Output>
      /**
       * Calls between the controllers of one cluster. The caller needs a controller's certificate and must be in the roster.
       * 
       * A follower also forwards `Enrollment` and `Operations` to the leader. Those calls and `Http` describe the real
       * client as JSON in the metadata "shoal-client-bin". They are never forwarded again.
       */
      Peers: SubtypeConstructor<typeof grpc.Client, _shoal_v1_PeersClient> & { service: _shoal_v1_PeersDefinition }
    }
  }
}

