backupRepository:
  type: object
  propertyNames:
    pattern: "^[a-z][a-z0-9-]{0,62}$"
    expected: a repository option of pgBackRest without "repo-", such as path or s3-bucket
  properties: &credentials
    s3-key:
      &credential {
        type: [string, integer],
        pattern: "^[^\\r\\n]+$",
        expected: one line of text,
        secret: true,
      }
    s3-key-secret: *credential
    s3-token: *credential
    s3-sse-customer-key: *credential
    azure-key: *credential
    cipher-pass: *credential
    sftp-private-key-passphrase: *credential
  additionalProperties:
    type: [string, integer]
    pattern: "^[^\\r\\n]+$"
    expected: one line of text
  default: {}
  examples: [{ path: /mnt/backups }]
  description: >-
    Backup storage that all nodes can reach, as pgBackRest's repository options without the prefix repo-. If empty,
    the primary keeps the backups on its own host, in /var/backups/shoal-postgresql/SERVICE
backupEvery:
  type: string
  pattern: "^([1-9][0-9]{0,3}[mhd]|never)$"
  expected: minutes, hours or days, such as 12h, or never
  default: 1d
  description: Time between scheduled backups. With never, the service makes no backups and archives no WAL
fullBackupEvery:
  type: string
  pattern: "^[1-9][0-9]{0,3}[mhd]$"
  expected: minutes, hours or days, such as 7d
  default: 7d
  description: Time between full backups. The backups in between are incremental
fullBackupsKept:
  type: integer
  minimum: 1
  maximum: 1000
  default: 2
  description: Number of full backups to keep. Older ones are deleted, with their incremental backups
maxWaitingWal:
  type: string
  pattern: "^[1-9][0-9]{0,5}[MG]iB$"
  expected: a size such as 500MiB or 10GiB
  default: 10GiB
  description: WAL that the primary keeps while the backup repository doesn't take it. More is discarded
restore:
  type: object
  properties:
    service:
      type: string
      pattern: "^[A-Za-z0-9][A-Za-z0-9-]{0,62}$"
      expected: a service's name
      description: Name of the service that made the backup
    repository:
      type: object
      propertyNames: { pattern: "^[a-z][a-z0-9-]{0,62}$" }
      properties: *credentials
      additionalProperties: { type: [string, integer], pattern: "^[^\\r\\n]+$" }
      description: Storage that holds the backup, written like the original service's backupRepository. By default, this service's
    time:
      type: string
      pattern: "^[0-9]{4}-[0-9]{2}-[0-9]{2}[T ][0-9]{2}:[0-9]{2}:[0-9]{2}([.][0-9]{1,6})?(Z|[+-][0-9]{2}(:[0-9]{2})?)$"
      expected: a time with its zone, such as 2027-03-01T12:00:00Z
      description: "Point in time to restore, with its time zone. Default: the newest data in the repository"
    empty:
      type: boolean
      description: Start with an empty database, although the service has backups or can't look for them
  additionalProperties: false
  default: {}
  description: Backup from which a new service gets its data. Ignored once the service has data
#include shared/backups/off-site-parameter.yaml
