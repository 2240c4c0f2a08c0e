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
  description: TLS versions that clients can use
tlsRedirect:
  type: boolean
  default: true
  description: Redirect HTTP to HTTPS with status 308, for host names that have a certificate
#include shared/web/health-parameter.yaml program="load balancer"
adminPort:
  type: integer
  minimum: 1
  maximum: 65535
  default: 9180
  description: TCP port where the agent reads the load balancer's health and metrics. Only the host itself can use it
