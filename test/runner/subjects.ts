/**
 * Tests that start Shoal, or read its files, and the paths that they cover. Imports don't show those. All entries
 * are prefixes of paths. Code that every test depends on has no subject, so a change to it selects everything.
 */
export interface Subject {
  readonly paths: readonly string[];
  readonly tests: readonly string[];
}

/** `below('docs/')('a.md b.md')` is `['docs/a.md', 'docs/b.md']`. */
const below =
  (folder: string) =>
  (names: string): string[] =>
    names.split(' ').map((name) => folder + name);

const controller = below('packages/controller/src/');
const agent = below('packages/agent/src/');
const common = below('packages/common/src/');
const cli = below('packages/cli/src/');
const blueprints = below('blueprints/');
const docs = below('docs/');
const lab = below('test/lab/');
const integration = below('test/integration/');

const subject = (paths: readonly string[][], tests: readonly string[][]): Subject => ({
  paths: paths.flat(),
  tests: tests.flat(),
});

/** What CI selects by. */
export const subjects: readonly Subject[] = [
  // Changes
  subject(
    [
      controller(
        'fleet/rollout fleet/rollout/rollout observe/watch/canary-traffic.test.ts observe/watch/canary-traffic.ts changes/ records/manifests/ records/cluster/',
      ),
      agent('converge/gate/ converge/drain/'),
    ],
    [
      lab('rollout- cluster. faults. alone/rolling-change. containers-traffic. controllers-failover.'),
      integration('bad-change. bad-input. traffic-gate. restart-gap. demo. first-steps.'),
      ['test/browser/steering.'],
    ],
  ),
  subject(
    [
      controller('observe/watch/'),
      agent('converge/rehearsal/ converge/attempt/ observe/traffic/'),
      common('logs/traffic/'),
      docs('verification.md'),
    ],
    [lab('truth- alone/rolling-change.'), integration('traffic-gate. mixed-versions.')],
  ),
  subject([agent('observe/tail/')], [lab('truth-logs.')]),
  subject(
    [agent('converge/ supervise/')],
    [
      lab('cluster. faults. drift. host-conflicts. blueprint. alone/gateway-loss. alone/rolling-change.'),
      lab('truth-power-cut.'),
      integration('bad-change. drift. restart-gap. secrets. first-steps.'),
    ],
  ),
  subject(
    [
      controller('records/blueprints/'),
      cli('tasks/blueprint/ commands/records/blueprint.'),
      ['examples/blueprints/'],
    ],
    [lab('blueprint.'), integration('blueprint. bad-input. schemas. mixed-versions. demo. first-steps.')],
  ),
  subject(
    [controller('records/vault/'), agent('trust/secrets/'), cli('commands/records/secret.')],
    [integration('secrets.')],
  ),

  subject(
    [
      cli('program.ts commands/fleet/license commands/records/blueprint. terminal/output/local-status.'),
      docs('cli.md'),
    ],
    [
      cli('program. tasks/blueprint/blueprint. commands/fleet/license. terminal/output/local-status.'),
      integration('released.'),
    ],
  ),

  // The cluster
  subject(
    [['packages/gossip/'], agent('membership/'), controller('fleet/gossip-keys/')],
    [
      lab('partition. alone/gateway-loss. cluster. addresses. operate-networks.'),
      integration('gossip-keys. bad-peers. safety-pools.'),
      ['test/interop/serf', 'bench/gossip.'],
    ],
  ),
  subject(
    [
      controller(
        'fleet/license fleet/license/license observe/alerts/refused-requests.test.ts observe/alerts/refused-requests.ts',
      ),
      agent('trust/lease/'),
      common('license/ license/lease/'),
      cli('tasks/license terminal/output/issue-warnings.ts'),
    ],
    [lab('lease.'), ['test/browser/license.', 'packages/agent/src/converge/lease-limits.']],
  ),
  subject(
    [
      controller(
        'base/etcd/ base/election/ serve/front/ base/peers/ base/roster/ recovery/moving/ fleet/takeover/',
      ),
      docs('controllers.md'),
    ],
    [lab('controllers-'), integration('controllers- election. takeover.')],
  ),
  subject([['test/interop/etcd/', 'scripts/programs/etcd.mjs']], [controller('base/etcd/outside-etcd.')]),
  subject(
    [
      ['packages/hosts/'],
      controller(
        'upkeep/additions/ upkeep/host-check/ upkeep/names/ upkeep/adoption/ upkeep/packages/ people/enrol/',
      ),
      agent('upkeep/names/ trust/enrol/ converge/adopt/'),
      cli('tasks/hosts/ tasks/packages/ commands/upkeep/host'),
      blueprints('adopted-'),
      docs('hosts.md adopt.md offline.md networks.md systems.md'),
    ],
    [lab('hosts- alone/hosts- addresses.'), integration('node-')],
  ),
  subject(
    [
      controller(
        'people/access/ changes/scopes/ people/sso/ people/second-factor/ people/cli-login/ people/api-tokens/ records/audit/',
      ),
      cli('tasks/login/'),
      docs('people.md single-sign-on.md reverse-proxy.md api.md'),
      ['examples/api-client/'],
    ],
    [
      lab('people-'),
      integration('people- users. audit. api-tokens. cli-login.'),
      ['test/browser/second-factor.'],
    ],
  ),
  subject([['packages/console/']], [['test/browser/'], lab('hosts-console. people-sso. people-proxy.')]),

  // Operating
  subject([docs('operating.md')], [lab('operate- alone/operate-upgrade.')]),
  subject(
    [controller('recovery/backup/ recovery/'), cli('tasks/doctor/')],
    [
      lab('operate-backup. operate-restore. operate-move. operate-doctor. operate-disk.'),
      integration('backup. doctor. takeover.'),
    ],
  ),
  subject(
    [
      controller(
        'upkeep/upgrade/ upkeep/maintenance/ fleet/nodes/failure-drains.ts upkeep/system-update upkeep/system-update/system-update',
      ),
      agent('upkeep/upgrade/ upkeep/maintenance/ upkeep/system-update/'),
      cli('tasks/upgrade/'),
    ],
    [
      lab('operate-upgrade- alone/operate-upgrade. operate-system-update. controllers-upgrade.'),
      integration('mixed-versions.'),
      cli('tasks/upgrade/sign-packages.'),
    ],
  ),
  subject(
    [below('deploy/')('debian/ rpm/ systemd/ config/'), ['scripts/package', 'scripts/prepare.mjs']],
    [
      lab('packages. hosts-rpm. operate-upgrade- operate-remove. alone/operate-upgrade.'),
      integration('packaging. install. scripts.'),
    ],
  ),
  subject(
    [
      controller('observe/telemetry/ observe/history/ observe/export/ observe/alerts/'),
      agent('observe/'),
      below('deploy/')('prometheus/ grafana/'),
    ],
    [
      lab('logs. traffic. operate-export. operate-disk. alone/operate-power-cut. containers-metrics.'),
      integration('alerts. prometheus. traffic-gate.'),
    ],
  ),

  // Services
  subject(
    [['blueprints/', 'blueprint-kit/']],
    [integration('released-blueprints. schemas.'), agent('converge/families. converge/trial-render.')],
  ),
  subject(
    [blueprints('nginx haproxy'), ['bench/routing']],
    [
      lab(
        'edge- alone/edge- alone/rolling-change. alone/protection- alone/gateway-loss. traffic. lease. cluster.',
      ),
      integration('restart-gap. drift. demo.'),
      agent('converge/'),
    ],
  ),
  subject(
    [blueprints('krakend'), ['test/interop/krakend-stand-in/', 'scripts/programs/krakend.mjs']],
    [
      lab('alone/rolling-change. hosts-adopt.'),
      integration('restart-gap.'),
      agent('converge/krakend'),
      lab('safety-krakend.'),
      ['test/interop/krakend.'],
    ],
  ),
  subject(
    [
      controller('edge/acme/ records/certificates/ fleet/certificate-delivery/'),
      agent('trust/certificates/ converge/certificates/'),
    ],
    [lab('alone/edge-certificate. edge-bad-input.'), integration('acme. node-certificates.')],
  ),
  subject(
    [
      blueprints('blocklist/ keepalived/ dns-failover/'),
      controller('edge/bans/ edge/under-attack/'),
      ['blueprint-kit/'],
    ],
    [lab('protection- alone/protection-'), integration('bans. blocklist. keepalived. dns-failover. python.')],
  ),
  subject(
    [
      blueprints('keycloak/ jwks/'),
      controller('records/signing-keys/ fleet/key-rotation/'),
      ['examples/identity-cluster/'],
      lab('keycloak-realms.py'),
    ],
    [
      lab('alone/identity- outside-keycloak.'),
      integration('keycloak. signing-keys. python.'),
      agent('converge/jwks.'),
    ],
  ),
  subject(
    [blueprints('postgresql/')],
    [lab('identity-database. alone/identity- safety-postgresql.'), integration('postgresql. python.')],
  ),
  subject(
    [blueprints('redis'), ['blueprint-kit/']],
    [lab('directory-redis. directory-cluster. outside-redis. safety-redis.'), integration('redis. python.')],
  ),
  subject(
    [blueprints('openldap'), ['blueprint-kit/']],
    [
      lab('directory-openldap. directory-cluster. safety-directory.'),
      integration('openldap. openldap-servers. python.'),
    ],
  ),
  subject(
    [blueprints('files/'), ['blueprint-kit/']],
    [
      lab('directory-files. directory-cluster. safety-directory.'),
      integration('files. files-nodes. python.'),
    ],
  ),
  subject(
    [
      blueprints('container/'),
      controller('changes/images/ changes/placement/'),
      agent('converge/container/ converge/images/'),
      cli('tasks/images/'),
      docs('images.md'),
      lab('containers-service/'),
    ],
    [lab('containers- safety-containers.')],
  ),

  subject(
    [['scripts/programs/seaweedfs.mjs']],
    [controller('recovery/backup/outside-s3. base/outside-proxy.')],
  ),
  subject(
    [controller('base/outgoing/')],
    [
      controller('base/outside-proxy.'),
      integration('acme. alerts. backup.'),
      lab('people-sso. operate-export.'),
    ],
  ),

  // The project itself. `npm test` checks the other documents.
  subject([integration('released/')], [integration('released'), lab('controllers-migrate.')]),
  subject(
    [['blueprints/', 'blueprint-kit/', 'scripts/programs/oldest-python.mjs']],
    [lab('outside-debian.'), integration('outside-python.')],
  ),
  subject([['scripts/lint/']], [integration('checks. python.')]),
  subject([lab('base.ts host.ts machine.ts fabric.ts')], [lab('lab.')]),
  subject([['test/runner/', 'scripts/test.mjs']], [lab('alone/tests-'), ['test/runner/']]),
  subject(
    [
      [
        'docs/',
        'README.md',
        'CHANGELOG.md',
        'CONTRIBUTING.md',
        'SECURITY.md',
        'test/lab/README.md',
        'test/durations.txt',
      ],
    ],
    [],
  ),
];
