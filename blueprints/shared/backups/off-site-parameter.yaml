offSite:
  type: object
  properties:
    enabled: { type: boolean, description: "With false, the spec's `offSite` doesn't apply to this service" }
    restore:
      { type: string, enum: [ask, newest, never], description: "Replaces the spec's `offSite.restore`" }
    accessKeyId: { type: string, description: An access key for this service alone }
    secretKey: { type: string, secret: true, description: The secret part of that key }
    exclude:
      type: array
      items: { type: string, minLength: 1 }
      description: Files to leave out, as patterns of restic. Not for PostgreSQL
  default: {}
  description: How this service differs from the spec's `offSite`, which backs it up to a bucket
