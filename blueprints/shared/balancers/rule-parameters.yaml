#note The rules of a virtual host. Its routes have them by these anchors.
allow: &allow
  type: array
  group: rule
  minItems: 1
  maxItems: 1000
  uniqueItems: true
  items: &network
    type: string
    pattern: "^(?:(?:(?:25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])(?:\\.(?=[0-9])|(?![0-9.]))){4}(?:/(?:3[0-2]|[12]?[0-9]))?|(?=[0-9A-Fa-f:]*::|(?:[0-9A-Fa-f]+:){7}[0-9A-Fa-f])(?!.*::.*::|.*:::)(?:[0-9A-Fa-f]{0,4}:){2,7}[0-9A-Fa-f]{0,4}(?:/(?:12[0-8]|1[01][0-9]|[1-9]?[0-9]))?)$"
    expected: an address or a network such as 10.0.0.0/8
  description: IP addresses and networks that have access. All other clients get a 403
deny: &deny
  type: array
  group: rule
  minItems: 1
  maxItems: 1000
  uniqueItems: true
  items: *network
  description: Clients from these addresses and networks get a 403
passwords: &passwords
  type: object
  group: rule
  minProperties: 1
  maxProperties: 100
  propertyNames:
    title: User name
    pattern: "^[A-Za-z0-9][A-Za-z0-9._@-]{0,62}$"
    expected: a user name from letters, digits and ._@-
  additionalProperties: { type: string, title: Password, minLength: 1, maxLength: 200, secret: true }
  description: Require HTTP Basic authentication with one of these user names and its password
clientCertificates: &clientCertificates
  type: array
  group: rule
  minItems: 1
  maxItems: 100
  uniqueItems: true
  items:
    type: string
    pattern: "^(\\*|[A-Za-z0-9]([A-Za-z0-9 ._@-]{0,62}[A-Za-z0-9._@-])?)$"
    expected: a common name from letters, digits, spaces and ._@-, or "*"
  description: Require a client certificate from clientCa with one of these common names. "*" accepts any name
login: &login
  type: object
  group: rule
  properties:
    backend:
      type: string
      keyOf: backends
      description: Name of the backend that runs oauth2-proxy
    groups:
      type: array
      minItems: 1
      maxItems: 20
      uniqueItems: true
      items:
        type: string
        pattern: "^[^,\\u0000-\\u001f]{1,100}$"
        expected: a group's name without a comma
      description: "Users must be in one of these groups. Default: any user"
  required: [backend]
  additionalProperties: false
  description: Require a login by OpenID Connect
forwardAuth: &forwardAuth
  type: object
  group: rule
  properties:
    backend:
      type: string
      keyOf: backends
      description: Name of the backend that runs the authentication server
    path:
      type: string
      pattern: "^/[A-Za-z0-9/._~?&=%:,-]{0,500}$"
      expected: a path such as /verify
      description: "Path to request from the authentication server. Default: /"
    copyHeaders:
      type: array
      minItems: 1
      maxItems: 16
      uniqueItems: true
      items: &header { type: string, pattern: "^[A-Za-z][A-Za-z0-9-]{0,62}$", expected: a header's name }
      description: Headers to copy from the authentication server's response into the request to the application
  required: [backend]
  additionalProperties: false
  description: >-
    Require approval by an authentication server for each request. Routes that only redirect skip this check
consumers: &consumers
  type: object
  group: rule
  properties:
    allow:
      type: array
      minItems: 1
      maxItems: 1000
      uniqueItems: true
      items:
        {
          type: string,
          pattern: '^(\*|[A-Za-z0-9][A-Za-z0-9._@:-]{0,99})$',
          expected: 'a consumer''s name, or "*"',
        }
      description: Names of the consumers that have access. Others get a 403. "*" admits all
    keys:
      type: boolean
      description: "Accept API keys from shoal consumer create. Default: true"
    keyHeader:
      type: string
      pattern: "^[A-Za-z][A-Za-z0-9-]{0,62}$"
      expected: a header's name
      description: "Header in which clients send their API key. Default: X-Api-Key"
    tokens:
      type: object
      properties:
        issuer:
          type: string
          pattern: &providerUrl "^(https://[^\\s/]+|http://127\\.[0-9.]+(:[0-9]+)?)(/\\S*)?$"
          expected: a URL with https://, such as https://id.example/realms/api
          description: The OpenID provider, as in the claim iss of its tokens
        audience:
          type: string
          minLength: 1
          maxLength: 200
          description: Value that the claim aud must have, so that tokens for other applications are refused
        claim:
          type: string
          minLength: 1
          maxLength: 100
          description: "Claim with the consumer's name. Default: azp, the client's ID"
        keysUrl:
          type: string
          pattern: *providerUrl
          expected: a URL with https://
          description: "Address of the provider's public keys (JWKS). Default: the one that the issuer publishes"
      required: [issuer, audience]
      additionalProperties: false
      description: Also accept bearer tokens of an OpenID provider
  required: [allow]
  additionalProperties: false
  description: Require the API key or the token of a consumer. Only for haproxy
rateLimit: &rateLimit
  type: object
  group: rule
  minProperties: 1
  properties:
    perSecond:
      {
        type: integer,
        minimum: 1,
        maximum: 10000000,
        description: Requests per second from all clients together,
      }
    perConsumer:
      { type: integer, minimum: 1, maximum: 10000000, description: Requests per second from each consumer }
    consumers:
      type: object
      minProperties: 1
      maxProperties: 1000
      propertyNames:
        { title: Consumer, pattern: "^[A-Za-z0-9][A-Za-z0-9._@:-]{0,99}$", expected: a consumer's name }
      additionalProperties: { type: integer, title: Requests per second, minimum: 1, maximum: 10000000 }
      description: Requests per second from these consumers, in place of perConsumer
  additionalProperties: false
  description: >-
    Limit for all nodes of the load balancer together. Further requests get a 429. A route's limit applies besides its
    virtual host's. Only for haproxy
requestHeaders: &requestHeaders
  type: object
  group: rule
  minProperties: 1
  maxProperties: 32
  propertyNames:
    &headerName { title: Header, pattern: "^[A-Za-z][A-Za-z0-9-]{0,62}$", expected: a header's name }
  additionalProperties: &headerValue
    type: string
    maxLength: 2000
    pattern: "^[ -~]*$"
    expected: one line of ASCII text, without a line break
  description: Headers to set in requests to the backend. An empty value removes the header
responseHeaders: &responseHeaders
  type: object
  group: rule
  minProperties: 1
  maxProperties: 32
  propertyNames: *headerName
  additionalProperties: *headerValue
  description: Headers to set in responses to the client. An empty value removes the header
hsts: &hsts
  type: object
  group: rule
  properties:
    days:
      type: integer
      minimum: 0
      maximum: 3650
      description: Number of days for which browsers use only HTTPS. 0 makes them forget the policy
    subdomains:
      type: boolean
      description: Apply the HSTS policy to all subdomains too
    preload:
      type: boolean
      description: Allow browsers to add this host name to their built-in HSTS preload list
  required: [days]
  additionalProperties: false
  description: Send Strict-Transport-Security (HSTS), which makes browsers use only HTTPS for this host name
cors: &cors
  type: object
  group: rule
  properties:
    origins:
      type: array
      minItems: 1
      maxItems: 50
      uniqueItems: true
      items:
        type: string
        pattern: "^(\\*|https?://[a-z0-9][a-z0-9.-]{0,252}(:[0-9]{1,5})?)$"
        expected: an origin such as https://shop.example, in lower case and without a path, or "*"
      description: Origins whose scripts may read the responses, such as https://app.example. "*" allows all
    methods:
      type: array
      minItems: 1
      uniqueItems: true
      items: { type: string, enum: [GET, HEAD, POST, PUT, PATCH, DELETE] }
      description: "HTTP methods that scripts may use. Default: GET, HEAD, POST, PUT, PATCH and DELETE"
    headers:
      type: array
      minItems: 1
      maxItems: 32
      items: *header
      description: "Request headers that scripts may send. Default: any"
    exposeHeaders:
      type: array
      minItems: 1
      maxItems: 32
      items: *header
      description: Additional response headers that scripts may read
    credentials:
      type: boolean
      description: Allow cross-origin requests with cookies or other credentials
  required: [origins]
  additionalProperties: false
  description: Allow cross-origin requests (CORS) from scripts on other sites
compress: &compress
  type: boolean
  group: rule
  description: Compress text responses with gzip
maxBodySize: &maxBodySize
  type: string
  group: rule
  pattern: "^[0-9]{1,9}[kKmMgG]?$"
  expected: a size such as 512k or 10m
  description: Maximum size of a request body, such as 10m. Larger requests get a 413. "0" means no limit
readTimeout: &readTimeout
  type: string
  group: rule
  pattern: "^[1-9][0-9]{0,3}(ms|s|m)$"
  expected: a time such as 30s
  description: How long to wait for more of the backend's response before the request fails
stream: &stream
  type: boolean
  group: rule
  description: Pass responses on without buffering, and allow pauses of up to an hour, as event streams need
maintenance: &maintenance
  type: object
  group: rule
  properties:
    enabled:
      type: boolean
      description: Show the maintenance page
    message:
      type: string
      minLength: 1
      maxLength: 500
      description: Text that visitors see on the maintenance page
    except:
      type: array
      minItems: 1
      maxItems: 100
      uniqueItems: true
      items: *network
      description: Clients from these addresses and networks still reach the backend
  required: [enabled]
  additionalProperties: false
  description: Answer requests with a maintenance page and status 503
