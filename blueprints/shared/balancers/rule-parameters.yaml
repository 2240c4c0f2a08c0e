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
  description: Only clients from these addresses and networks get in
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
  description: Ask for one of these user names and its password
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
  description: Require a certificate from clientCa with one of these common names; "*" for any
login: &login
  type: object
  group: rule
  properties:
    backend: { type: string, keyOf: backends, description: A backend that runs oauth2-proxy }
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
    backend: { type: string, keyOf: backends, description: The backend that decides }
    path:
      type: string
      pattern: "^/[A-Za-z0-9/._~?&=%:,-]{0,500}$"
      expected: a path such as /verify
      description: "What it is asked for. Default: /"
    copyHeaders:
      type: array
      minItems: 1
      maxItems: 16
      uniqueItems: true
      items: &header { type: string, pattern: "^[A-Za-z][A-Za-z0-9-]{0,62}$", expected: a header's name }
      description: Headers of its answer that the application gets
  required: [backend]
  additionalProperties: false
  description: Ask another server whether each request may pass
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
  description: Headers to set in requests to the backend. An empty value removes one
responseHeaders: &responseHeaders
  type: object
  group: rule
  minProperties: 1
  maxProperties: 32
  propertyNames: *headerName
  additionalProperties: *headerValue
  description: Headers to set in answers. An empty value removes one
hsts: &hsts
  type: object
  group: rule
  properties:
    days:
      {
        type: integer,
        minimum: 0,
        maximum: 3650,
        description: How long browsers remember it; 0 makes them forget,
      }
    subdomains: { type: boolean, description: Also for all names below this one }
    preload: { type: boolean, description: Agree to be on browsers' preload list }
  required: [days]
  additionalProperties: false
  description: Make browsers use only HTTPS for this host name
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
      description: The sites whose scripts can read the answers
    methods:
      type: array
      minItems: 1
      uniqueItems: true
      items: { type: string, enum: [GET, HEAD, POST, PUT, PATCH, DELETE] }
      description: "Default: all of these"
    headers:
      type: array
      minItems: 1
      maxItems: 32
      items: *header
      description: "Headers that scripts can send. Default: any"
    exposeHeaders:
      type: array
      minItems: 1
      maxItems: 32
      items: *header
      description: Headers that scripts can read
    credentials: { type: boolean, description: Allow requests with cookies }
  required: [origins]
  additionalProperties: false
  description: Allow requests from the scripts of other sites
compress: &compress { type: boolean, group: rule, description: Compress text answers with gzip }
maxBodySize: &maxBodySize
  type: string
  group: rule
  pattern: "^[0-9]{1,9}[kKmMgG]?$"
  expected: a size such as 512k or 10m
  description: Largest request body; "0" for any
readTimeout: &readTimeout
  type: string
  group: rule
  pattern: "^[1-9][0-9]{0,3}(ms|s|m)$"
  expected: a time such as 30s
  description: How long the backend can be silent
stream: &stream
  type: boolean
  group: rule
  description: Pass answers on without buffering, and let them be silent for an hour
maintenance: &maintenance
  type: object
  group: rule
  properties:
    enabled: { type: boolean, description: Show the page }
    message:
      type: string
      minLength: 1
      maxLength: 500
      description: The page's text
    except:
      type: array
      minItems: 1
      maxItems: 100
      uniqueItems: true
      items: *network
      description: Clients from these addresses and networks still reach the backend
  required: [enabled]
  additionalProperties: false
  description: Answer with a maintenance page and 503
