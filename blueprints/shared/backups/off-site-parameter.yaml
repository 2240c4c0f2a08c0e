offSite:
  type: object
  properties:
    enabled: { type: boolean, description: "With false, the spec's `offSite` doesn't apply to this service" }
    restore:
      type: string
      enum: [ask, newest, never]
      description: "What to do if its data is gone: stop and `ask`, restore the `newest` backup, or `never` restore and start empty. Replaces the spec's `offSite.restore`"
    restoreFrom:
      type: string
      pattern: "^[a-z0-9][a-z0-9.-]{0,62}$"
      expected: the name of a node
      description: The node whose backups in the bucket are restored, after a move. Not for PostgreSQL
    accessKeyId: { type: string, description: An access key for this service alone }
    secretKey: { type: string, secret: true, description: The secret part of that key }
    exclude:
      type: array
      items: { type: string, minLength: 1 }
      description: Files to leave out, as patterns of restic. Not for PostgreSQL
  default: {}
  description: How this service differs from the spec's `offSite`, which backs it up to a bucket
