#note HTTPS, and where the load balancer is asked for its health.
tlsPort:
  type: integer
  basic: true
  minimum: 1
  maximum: 65535
  default: 443
  description: TCP port for HTTPS
tlsProtocols:
  type: array
  items: { type: string, enum: [TLSv1.2, TLSv1.3] }
  minItems: 1
  uniqueItems: true
  default: [TLSv1.2, TLSv1.3]
  description: Versions of TLS
tlsRedirect:
  type: boolean
  default: true
  description: With HTTPS, HTTP only leads there
healthPath:
  type: string
  pattern: "^(|(/[A-Za-z0-9._~-]+)+)$"
  expected: a path such as /healthz
  default: /healthz
  description: Path that this load balancer always answers with 200; empty for none
adminPort:
  type: integer
  minimum: 1
  maximum: 65535
  default: 9180
  description: TCP port for the agent on this host, which asks there for health and figures
