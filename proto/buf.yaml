# test/integration/api-proto.test.ts runs both checks.
version: v2
lint:
  use: [STANDARD, COMMENT_SERVICE, COMMENT_RPC]
  except:
    # Services are named after their subject, as in etcd's API: `Nodes`, not `NodesService`.
    - SERVICE_SUFFIX
    # Methods return the same views as REST, so `Nodes.Get` and `Nodes.Drain` both return a `Node`.
    - RPC_RESPONSE_STANDARD_NAME
    - RPC_REQUEST_RESPONSE_UNIQUE
  # These names were released before the rules applied.
  ignore: [shoal/v1]
breaking:
  use: [FILE, FIELD_NO_DELETE_UNLESS_NUMBER_RESERVED]
  ignore_only:
    # Only Shoal's own programs use the link, so a field may go if its number is reserved.
    FIELD_NO_DELETE: [shoal/v1/link.proto]
