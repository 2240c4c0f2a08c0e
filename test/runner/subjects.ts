import { includedFragments } from './fragments.js';
import { guidesOnHosts } from './guides-on-hosts.js';

/**
 * Tests that start Shoal, or read its files, and the paths that they cover. Imports don't show those. All entries
 * are prefixes of paths. Code that every test depends on has no subject, so a change to it selects everything.
 */
export interface Subject {
  readonly paths: readonly string[];
  readonly tests: readonly string[];
}

/** `below('test/')('a.ts b.ts')` is `['test/a.ts', 'test/b.ts']`. */
const below =
  (folder: string) =>
  (names: string): string[] =>
    names.split(' ').map((name) => folder + name);

const controller = below('packages/controller/src/');
const agent = below('packages/agent/src/');
const common = below('packages/common/src/');
const cli = below('packages/cli/src/');
const docs = below('docs/');
const lab = below('test/lab/subjects/');
const integration = below('test/integration/');

/** The sources of these blueprints, and the shared fragments that they include. */
function blueprints(names: string): string[] {
  const own = below('blueprints/')(names);
  return [...new Set([...own, ...includedFragments(own)])];
}

const subject = (paths: readonly string[][], tests: readonly string[][]): Subject => ({
  paths: paths.flat(),
  tests: tests.flat(),
});

/** What CI selects by. */
export const subjects: readonly Subject[] = [
  // Changes
  subject(
    [
      controller('fleet/rollout/ observe/watch/canary- changes/ records/manifests/ records/cluster/'),
      agent('converge/gate/ converge/drain/'),
    ],
    [
      lab('rollouts/ containers/containers-traffic. controllers/controllers-failover.'),
      integration(
        'bad-change. bad-input. traffic-gate. restart-gap. demo. first-steps. manual-everyday-commands.',
      ),
      ['test/browser/steering.'],
    ],
  ),
  subject(
    [
      controller('observe/watch/'),
      agent('converge/rehearsal/ converge/attempt/ observe/traffic/'),
      common('logs/traffic/'),
      docs('guides/rollouts.md reference/verification.md'),
    ],
    [
      lab(
        'verification/ deploy/deploy-broken. requests/requests-gate. calls/calls-gate. rollouts/alone/rolling-change.',
      ),
      integration('traffic-gate. mixed-versions. several-rollouts.'),
    ],
  ),
  subject(
    [
      common('model/spec-folder/'),
      cli('commands/changes/spec. tasks/blueprint/with-spec. terminal/output/plan'),
      ['examples/environments/', 'scripts/programs/actionlint.mjs'],
    ],
    [integration('spec-folder')],
  ),
  subject(
    [
      controller('changes/git/'),
      common('model/spec-folder/'),
      cli('commands/changes/git terminal/output/git'),
      ['scripts/programs/sops.mjs'],
    ],
    [lab('git/'), ['test/browser/git.']],
  ),
  subject([agent('converge/steps/package')], [lab('requests/requests-packages.')]),
  subject([agent('supervise/'), ['deploy/systemd/shoal-agent.']], [lab('apps/apps-neighbors.')]),
  subject([agent('converge/ahead/')], [lab('containers/containers-traffic. apps/apps-miniflux.')]),
  subject(
    [agent('observe/backlog/ trim-logs. read-services.'), ['deploy/systemd/shoal-trim-logs.']],
    [lab('busy/alone/busy-disk.')],
  ),
  subject(
    [agent('observe/export/ observe/sampling/'), ['packages/common/src/logs/export/']],
    [lab('busy/busy-collector. operate/operate-export.')],
  ),
  subject(
    [blueprints('haproxy/ nginx-lb/'), agent('converge/drain/ observe/traffic/')],
    [lab('requests/requests-table.')],
  ),
  subject([agent('observe/tail/')], [lab('observe/logs-blueprints.')]),
  subject(
    [agent('converge/ supervise/')],
    [
      lab('rollouts/cluster. rollouts/faults. converge/drift. converge/host-conflicts.'),
      lab('converge/blueprint. membership/alone/gateway-loss. rollouts/alone/rolling-change.'),
      lab('converge/start-limit.'),
      integration('bad-change. drift. restart-gap. secrets. first-steps.'),
    ],
  ),
  subject(
    [
      controller('records/blueprints/'),
      cli('tasks/blueprint/ commands/records/blueprint.'),
      ['examples/blueprints/'],
    ],
    [
      lab('converge/blueprint.'),
      integration('blueprint. bad-input. generated-specs. schemas. mixed-versions. demo. first-steps.'),
      integration('console-demo.'),
    ],
  ),
  subject(
    [controller('records/vault/'), agent('trust/secrets/'), cli('commands/records/secret.')],
    [integration('secrets.')],
  ),

  subject(
    [
      cli('program.ts commands/fleet/license commands/records/blueprint. terminal/output/local-status.'),
      docs('reference/cli.md'),
    ],
    [
      cli('program. tasks/blueprint/blueprint. commands/fleet/license. terminal/output/local-status.'),
      integration('released.'),
    ],
  ),

  // The cluster
  subject(
    [
      agent('upkeep/network/ create-network. host/nftables.'),
      controller('fleet/network/'),
      cli('commands/fleet/network.'),
      docs('guides/two-providers.md'),
    ],
    [
      lab('locations/locations-encryption. locations/locations-tunnel.'),
      lab('locations/alone/locations-providers.'),
    ],
  ),
  subject(
    [['packages/gossip/'], agent('membership/'), controller('fleet/gossip-keys/')],
    [
      lab('membership/partition. membership/alone/gateway-loss. rollouts/cluster. membership/addresses.'),
      lab('operate/operate-networks.'),
      integration('gossip-keys. bad-peers. pool-members.'),
      ['test/interop/serf', 'bench/gossip/'],
    ],
  ),
  subject(
    [
      controller('fleet/license/ observe/alerts/refused-'),
      agent('trust/lease/'),
      common('license/'),
      cli('tasks/license/ terminal/output/issue-warnings.ts'),
    ],
    [lab('license/lease.'), ['test/browser/license.', 'packages/agent/src/converge/built-in/lease-limits.']],
  ),
  subject(
    [
      controller('base/etcd/ base/election/ serve/front/ base/peers/ base/roster/ recovery/moving/'),
      controller('fleet/takeover/'),
      docs('guides/controllers guides/etcd.md'),
    ],
    [lab('controllers/ git/git-leader.'), integration('controllers- election. takeover.')],
  ),
  subject([['test/interop/etcd/', 'scripts/programs/etcd.mjs']], [controller('base/etcd/etcd-newest.')]),
  subject(
    [
      ['packages/hosts/'],
      controller('upkeep/additions/ upkeep/host-check/ upkeep/names/ upkeep/adoption/ upkeep/packages/'),
      controller('people/enroll/'),
      agent('upkeep/names/ trust/enroll/ converge/adopt/'),
      cli('tasks/hosts/ tasks/packages/ commands/upkeep/host'),
      blueprints('adopted-'),
      docs('guides/hosts.md guides/adopt.md guides/offline.md guides/red-hat.md'),
      docs('guides/hosts-file.md guides/change-nodes.md guides/remove-hosts.md'),
    ],
    [lab('hosts/ membership/addresses.'), integration('node-')],
  ),
  subject([['docs/guides/', 'examples/', 'test/manual/']], [integration('manual-examples-')]),
  ...Object.entries(guidesOnHosts).map(([group, names]) =>
    subject([docs(names.replaceAll(/\S+/g, 'guides/$&.md'))], [lab(`manual/manual-${group}.`)]),
  ),
  subject([docs('start/tutorial.md')], [lab('hosts/manual-tutorial.'), integration('manual-examples-r-z.')]),
  subject(
    [
      controller('people/access/ changes/scopes/ people/sso/ people/second-factor/ people/cli-login/'),
      controller('people/api-tokens/ records/audit/ records/idempotency/ base/callers/'),
      cli('tasks/login/ commands/records/keycloak-login.'),
      docs('guides/cli-login.md guides/single-sign-on.md guides/reverse-proxy.md reference/api.md'),
      docs('guides/api.md reference/api-clients.md'),
      ['examples/api-client/'],
    ],
    [
      lab('people/'),
      integration('people- users. audit. api-tokens. cli-login.'),
      ['test/browser/second-factor.'],
    ],
  ),
  subject(
    [
      cli('commands/records/settings.'),
      controller('records/settings/'),
      docs('reference/configuration-controller.md'),
    ],
    [integration('forms-settings-command.'), ['test/browser/forms-settings.']],
  ),
  subject(
    [cli('commands/changes/service-edit.'), controller('changes/spec-editor.')],
    [integration('forms-commands.')],
  ),
  subject(
    [common('api/recipes/ api/answers/'), cli('commands/changes/init. tasks/init/')],
    [
      integration('console-init. manual-everyday-commands.'),
      ['test/browser/console-pairs.', 'test/browser/console-recipe-form.'],
      ['test/browser/forms-https-site.', 'test/browser/forms-recipes.'],
      lab('identity/alone/forms-identity. console/console-recipes. console/console-gateways.'),
    ],
  ),
  subject(
    [
      controller('serve/topology/ observe/causes/ observe/alerts/incidents/'),
      [
        'packages/console/src/observe/',
        'test/lab/subjects/console/map-shop.py',
        'test/lab/subjects/console/incident-app.py',
      ],
    ],
    [lab('console/console-map. console/console-incidents.')],
  ),
  subject(
    [controller('changes/routes/'), common('api/routing. model/balancers/list-routes.')],
    [['test/browser/console-route']],
  ),
  subject(
    [['packages/console/']],
    [
      ['test/browser/'],
      lab('hosts/hosts-console. people/people-sso. people/people-proxy. identity/alone/forms-'),
    ],
  ),

  subject(
    [
      controller('serve/operations/'),
      common('api/'),
      ['scripts/programs/python-clients.mjs', 'test/interop/python-clients/'],
    ],
    [integration('api-openapi.')],
  ),
  subject(
    [
      controller('serve/typed/'),
      cli('commands/base/print-ca.'),
      docs('reference/api.md reference/api-clients.md'),
      ['proto/shoal/api/', 'proto/buf.yaml', 'scripts/package/proto.mjs'],
      below('scripts/programs/')('grpc-tools.mjs go-clients.mjs python-clients.mjs'),
      below('test/interop/')('go-clients/ python-clients/'),
      ['examples/go-client/'],
    ],
    [integration('api-clients. api-proto. api-rights.')],
  ),

  // Operating
  subject(
    [docs('guides/backups.md guides/restore.md guides/move-controller.md guides/recover-controller.md')],
    [lab('operate/operate-backup. operate/operate-restore. operate/operate-move.')],
  ),
  subject(
    [docs('guides/doctor.md'), docs('guides/full-disk.md'), docs('guides/lost-credentials.md')],
    [lab('operate/operate-doctor. operate/operate-disk. operate/operate-restore. people/people-login.')],
  ),
  subject(
    [docs('guides/remove-hosts.md guides/replace-host.md')],
    [lab('operate/operate-remove. operate/operate-restore.')],
  ),
  subject([docs('guides/system-updates.md')], [lab('operate/operate-system-update.')]),
  subject(
    [['packages/hosts/src/firewall/'], controller('upkeep/host-check/'), cli('tasks/doctor/firewall.')],
    [lab('systems/systems-firewall')],
  ),
  subject([blueprints('openldap/')], [lab('systems/systems-apparmor.')]),
  subject(
    [controller('upkeep/restarts/'), agent('upkeep/restarts/'), cli('tasks/doctor/host-updates.')],
    [lab('systems/systems-restarts- postgresql/postgresql-system-updates.')],
  ),
  subject(
    [
      agent('restore-hosts. read-services. converge/steps/hosts-lines.'),
      ['deploy/systemd/shoal-hosts.', 'test/lab/machine/cloud-layer.'],
    ],
    [lab('systems/systems-cloud-')],
  ),
  subject([['packages/hosts/']], [lab('systems/systems-cloud-host.')]),
  subject(
    [
      blueprints('redis openldap files/ keepalived/ app/ haproxy/ nginx'),
      agent('converge/ports/ membership/address-watch.'),
    ],
    [lab('locations/locations-nat.')],
  ),
  subject(
    [blueprints('haproxy/ nginx'), agent('converge/rehearsal/ membership/own-address.')],
    [lab('locations/locations-ipv6.')],
  ),
  subject(
    [
      blueprints('oauth2-proxy/ app/ files/ dns-failover/'),
      controller('changes/uploads/'),
      docs('guides/http-proxy.md'),
      ['packages/hosts/', 'blueprint-kit/'],
    ],
    [lab('systems/systems-proxy.')],
  ),
  subject(
    [docs('guides/upgrade.md guides/signed-packages.md')],
    [lab('operate/alone/operate-upgrade. console/console-upgrade.')],
  ),
  subject(
    [controller('recovery/'), cli('tasks/doctor/')],
    [
      lab('operate/operate-backup. operate/operate-restore. operate/operate-move.'),
      lab('operate/operate-doctor. operate/operate-disk.'),
      integration('backup. doctor. released-backups. takeover.'),
    ],
  ),
  subject(
    [
      controller('upkeep/upgrade/ upkeep/maintenance/ fleet/nodes/failure-drains.ts upkeep/system-update/'),
      agent('upkeep/upgrade/ upkeep/maintenance/ upkeep/system-update/'),
      cli('tasks/upgrade/'),
    ],
    [
      lab('operate/operate-upgrade- operate/alone/operate-upgrade. operate/operate-system-update.'),
      lab('controllers/controllers-upgrade. console/console-upgrade. upgrade/'),
      integration('mixed-versions.'),
      cli('tasks/upgrade/sign-packages.'),
    ],
  ),
  subject(
    [below('deploy/')('debian/ rpm/ systemd/ config/'), ['scripts/package', 'scripts/prepare.mjs']],
    [
      lab('operate/packages. hosts/hosts-rpm. operate/operate-upgrade- operate/operate-remove.'),
      lab('operate/alone/operate-upgrade.'),
      integration('packaging. install. scripts. manual-packages. command-start.'),
    ],
  ),
  subject(
    [
      controller('observe/telemetry/ observe/history/ observe/export/ observe/alerts/ observe/overload/'),
      agent('observe/'),
      below('deploy/')('prometheus/ grafana/'),
    ],
    [
      lab('observe/ operate/operate-export. operate/operate-disk.'),
      lab('operate/alone/operate-power-cut. containers/containers-metrics.'),
      integration('alerts. prometheus. traffic-gate.'),
    ],
  ),

  // Services
  subject(
    [['blueprints/', 'blueprint-kit/']],
    [
      integration('released-blueprints. schemas.'),
      agent('converge/built-in/families. converge/trial-render.'),
    ],
  ),
  subject(
    [blueprints('nginx haproxy'), ['bench/routing', 'packages/common/src/model/adapters/']],
    [
      lab('edge/ rollouts/alone/rolling-change. protection/alone/'),
      lab('membership/alone/gateway-loss. observe/traffic. license/lease. rollouts/cluster.'),
      integration('restart-gap. drift. demo.'),
      agent('converge/'),
    ],
  ),
  subject(
    [
      controller('changes/routes/'),
      common('model/adapters/ model/balancers/ model/routing/'),
      ['packages/cli/src/tasks/routes/'],
    ],
    [lab('edge/routes-'), integration('api-rights.')],
  ),
  subject(
    [controller('edge/consumers/'), agent('consumers/'), docs('guides/consumers.md')],
    [lab('gateways/consumers.')],
  ),
  subject(
    [controller('changes/ephemeral/'), docs('guides/autoscaling.md')],
    [lab('gateways/ephemeral-nodes.')],
  ),
  subject(
    [blueprints('krakend'), ['test/interop/krakend-stand-in/', 'scripts/programs/krakend.mjs']],
    [
      lab('rollouts/alone/rolling-change. hosts/hosts-adopt.'),
      integration('restart-gap.'),
      agent('converge/built-in/krakend'),
      lab('edge/krakend-secrets. console/console-gateways.'),
      ['test/interop/krakend.'],
    ],
  ),
  subject(
    [
      controller('edge/acme/ edge/certificates/ records/certificates/ fleet/certificate-delivery/'),
      agent('trust/certificates/ converge/certificates/'),
    ],
    [lab('edge/alone/edge-certificate. edge/edge-bad-input.'), integration('acme. node-certificates.')],
  ),
  subject(
    [
      blueprints('blocklist/ keepalived/ dns-failover/'),
      controller('edge/bans/ edge/under-attack/'),
      ['blueprint-kit/'],
    ],
    [lab('protection/'), integration('bans. blocklist. keepalived. dns-failover. python.')],
  ),
  subject(
    [
      agent('converge/attempt/retire-units. converge/commands/'),
      common('model/adapters/ model/balancers/ model/routing/ api/recipes/'),
      blueprints('haproxy/'),
    ],
    [lab('calls/backend-ports. containers/containers-ports.'), ['test/browser/editor-tabs.']],
  ),
  subject(
    [
      agent('upkeep/firewall/ create-firewall. converge/model/occupant.'),
      common('model/firewall/'),
      controller('fleet/firewall/'),
    ],
    [lab('firewall/ upgrade/upgrade-open-ports. calls/backend-ports. containers/containers-ports.')],
  ),
  subject(
    [agent('converge/model/listening-ports. converge/release/'), common('model/template/member-ports.')],
    [lab('calls/backend-ports.')],
  ),
  subject(
    [agent('converge/proxy/'), common('model/references/'), blueprints('krakend/')],
    [lab('calls/calls-gateway.')],
  ),
  subject(
    [
      agent(
        'observe/traffic/ converge/rehearsal/ converge/context/health. converge/context/grpc-health. converge/proxy/',
      ),
      blueprints('haproxy/ nginx-lb/'),
      ['test/interop/grpc-server/', 'scripts/programs/grpc-server.mjs'],
    ],
    [lab('calls/calls-grpc.')],
  ),
  subject(
    [
      agent('converge/proxy/ converge/attempt/await-proxy.'),
      controller('serve/link/expired-certificates. people/enroll/readmissions.'),
      ['test/lab/subjects/outage/outage-shop.py'],
      agent('membership/ follow-members. converge/certificates/ trust/'),
      agent(
        'recover-files. replace-lost-files. host/mirrored-file. converge/attempt/rediscover. converge/model/',
      ),
      blueprints('postgresql/'),
    ],
    [
      lab('outage/ postgresql/postgresql-no-controller. postgresql/postgresql-removed-node.'),
      lab('postgresql/postgresql-snapshots. postgresql/postgresql-proxy.'),
      integration('outage-'),
    ],
  ),
  subject(
    [agent('converge/proxy/ converge/attempt/await-proxy. membership/'), controller('observe/watch/pool-')],
    [lab('calls/calls-proxy. calls/calls-power. calls/calls-hosts.')],
  ),
  subject(
    [
      agent('converge/proxy/ converge/model/pool-variants.'),
      common('model/template/prefer-site.'),
      blueprints('haproxy/ nginx-lb/ dns-failover/'),
    ],
    [lab('locations/locations-local.')],
  ),
  subject(
    [agent('converge/attempt/ converge/drain/'), controller('fleet/rollout/')],
    [lab('rollouts/refused-version. deploy/deploy-surge.')],
  ),
  subject(
    [
      blueprints('haproxy/ nginx-lb/'),
      agent('converge/attempt/ converge/drain/ converge/release/ local-api/release-'),
    ],
    [integration('release-visits.'), agent('local-api/release-answers.')],
  ),
  subject(
    [
      agent('converge/attempt/ converge/drain/ observe/host/idle-connections.'),
      controller('observe/watch/pool-membership.'),
    ],
    [lab('requests/requests-open. requests/requests-drain. containers/containers-drain.')],
  ),
  subject(
    [agent('converge/attempt/ converge/loop/ converge/workers/ converge/model/'), lab('engine/')],
    [lab('engine/')],
  ),
  subject(
    [
      controller('changes/renames/'),
      agent('converge/loop/rename-in-force. converge/model/renames. membership/renamed-tags.'),
    ],
    [lab('data/data-rename-restore.')],
  ),
  subject(
    [
      controller('recovery/drills/ fleet/tasks/trials. fleet/tasks/data-copies.'),
      agent('converge/sealed/ converge/attempt/try-task.'),
    ],
    [lab('data/data-drills. apps/apps-trials.'), ['test/browser/drills.']],
  ),
  subject(
    [
      blueprints('postgresql/ redis/ openldap/ files/'),
      controller('recovery/backup/'),
      common('model/compiler/off-site.'),
      docs('guides/off-site.md guides/recover-cluster.md guides/replace-host.md'),
    ],
    [lab('data/data-backups. data/data-off-site. data/data-restore-stores.'), integration('backup-storage.')],
  ),
  subject(
    [
      blueprints('app/ container/'),
      controller('recovery/backup/data-backups. records/manifests/inherited-data.'),
      docs('guides/replace-host.md'),
      common('model/compiler/off-site. model/manifest/local-data. model/spec-checks/check-local-data.'),
    ],
    [lab('data/data-files. containers/containers-volumes.'), integration('data-guard.')],
  ),
  subject(
    [blueprints('postgresql/')],
    [lab('postgresql/postgresql-password. postgresql/postgresql-site postgresql/postgresql-minority.')],
  ),
  subject(
    [
      blueprints('postgresql/'),
      agent('converge/commands/'),
      controller('upkeep/service-control/'),
      cli('tasks/actions/ commands/upkeep/service-run.'),
    ],
    [lab('postgresql/postgresql-dumps. postgresql/postgresql-major-upgrade.'), integration('apps-control.')],
  ),
  subject([blueprints('redis/'), ['blueprint-kit/']], [integration('redis-servers.')]),
  subject(
    [
      controller('observe/watch/ serve/status/host-'),
      agent('cluster/host-state. cluster/link/request-handlers. converge/attempt/drain. converge/drain/'),
      ['packages/cli/src/commands/fleet/drain.'],
    ],
    [lab('rollouts/rollout-reports.')],
  ),
  subject(
    [common('model/disruption/'), controller('upkeep/maintenance/'), agent('upkeep/maintenance/')],
    [lab('operate/operate-disruptions. apps/apps-stop.')],
  ),
  subject([controller('changes/ fleet/rollout/'), agent('converge/attempt/')], [lab('teams/')]),
  subject(
    [blueprints('postgresql/'), controller('fleet/nodes/primaries-last.')],
    [lab('postgresql/postgresql-health. postgresql/postgresql-settings.')],
  ),
  subject([lab('soak/'), ['scripts/soak.mjs']], [lab('soak/')]),
  subject([blueprints('redis openldap keycloak/'), ['blueprint-kit/']], [lab('outage/outage-new-clients.')]),
  subject(
    [
      agent('converge/certificates/ trust/'),
      controller('edge/certificates/ fleet/certificate-delivery/'),
      blueprints('redis/ openldap/ files/'),
    ],
    [
      lab('outage/outage-removed- postgresql/postgresql-removed-node. outage/outage-expired.'),
      integration('outage-certificates.'),
    ],
  ),
  subject(
    [
      blueprints('keycloak/ jwks/'),
      controller('records/signing-keys/ fleet/key-rotation/ changes/identity/'),
      ['examples/identity-cluster/'],
      ['test/lab/cluster/keycloak-realms.py', 'test/lab/subjects/identity/applications.py'],
    ],
    [
      lab('identity/alone/ identity/keycloak-realms. apps/apps-actions.'),
      integration('keycloak. signing-keys. python.'),
      agent('converge/built-in/jwks.'),
    ],
  ),
  subject(
    [blueprints('oauth2-proxy/ haproxy/ nginx-lb/'), ['scripts/programs/oauth2-proxy.mjs']],
    [
      lab('identity/alone/routes-login.'),
      controller('changes/logins. changes/login-providers.'),
      common('model/compiler/logins.'),
    ],
  ),
  subject(
    [blueprints('postgresql/')],
    [
      lab('identity/ postgresql/ apps/apps-actions. apps/apps-miniflux.'),
      integration('postgresql. python. postgresql-fence.'),
    ],
  ),
  subject(
    [blueprints('redis'), ['blueprint-kit/', 'test/integration/peer-password.py']],
    [
      lab('directory/directory-redis. directory/directory-cluster. redis/redis-removal.'),
      lab('redis/redis-versions. apps/apps-actions.'),
      integration('redis. python.'),
    ],
  ),
  subject(
    [blueprints('openldap'), ['blueprint-kit/']],
    [
      lab('directory/directory-openldap. directory/directory-cluster. directory/directory-removal.'),
      lab('apps/apps-actions. identity/alone/forms-'),
      integration('openldap. openldap-servers. python.'),
    ],
  ),
  subject(
    [blueprints('files/'), ['blueprint-kit/']],
    [
      lab('directory/directory-files. directory/directory-cluster. directory/directory-removal.'),
      integration('files. files-nodes. python.'),
    ],
  ),
  subject(
    [
      blueprints('app/ nginx/'),
      controller('changes/uploads/ changes/edits/ changes/releases/'),
      cli('tasks/uploads/'),
      docs('guides/deploy.md guides/static-sites.md'),
      ['README.md'],
    ],
    [lab('deploy/deploy-uploads.'), integration('deploy-command. service-releases.')],
  ),
  subject(
    [blueprints('postgresql/'), controller('changes/databases/'), docs('guides/postgresql-databases.md')],
    [lab('postgresql/postgresql-databases.')],
  ),
  subject(
    [
      blueprints('app/'),
      ['packages/agent/src/converge/attempt/', 'packages/agent/src/host/find-data.'],
      ['packages/controller/src/observe/watch/', 'packages/controller/src/fleet/rollout/undo.'],
    ],
    [lab('requests/requests-rollback.')],
  ),
  subject(
    [
      ['test/interop/frameworks/'],
      blueprints('app/'),
      docs('guides/django.md guides/node.md guides/spring-boot.md'),
    ],
    [lab('deploy/deploy-django- deploy/deploy-node. deploy/deploy-spring. manual/manual-python.')],
  ),
  subject(
    [
      ['test/interop/frameworks/bullmq/'],
      blueprints('app/'),
      agent(
        'converge/context/unit-checks. converge/context/command-health. converge/attempt/observe-command.',
      ),
      docs('guides/bullmq.md'),
    ],
    [lab('deploy/deploy-bullmq.')],
  ),
  subject(
    [
      ['test/interop/frameworks/next/'],
      blueprints('app/ files/'),
      common('model/compiler/shared-data.'),
      agent('host/read-only-path. host/failure-excerpt. observe/sandbox-watch. converge/tasks/'),
      docs('guides/rails.md guides/php.md guides/nextjs.md'),
    ],
    [lab('deploy/frameworks-'), agent('converge/built-in/php.')],
  ),
  subject(
    [['examples/miniflux/', 'test/interop/miniflux-', 'scripts/programs/miniflux.mjs']],
    [lab('apps/apps-miniflux.')],
  ),
  subject(
    [
      ['scripts/programs/gitea.mjs'],
      blueprints('app/'),
      agent('converge/proxy/proxy-tls. converge/steps/user'),
      docs('guides/gitea.md guides/prepare.md guides/postgresql-drivers.md'),
    ],
    [lab('apps/apps-gitea.')],
  ),
  subject(
    [
      agent('converge/context/paths. converge/steps/staging. converge/attempt/journal. host/data-files.'),
      controller('observe/telemetry/open-telemetry.'),
    ],
    [integration('own-names.')],
  ),
  subject(
    [
      agent('converge/proxy/ converge/attempt/await-proxy.'),
      common('model/references/database-urls. api/recipes/application.'),
      docs('guides/postgresql-drivers.md'),
      ['test/interop/drivers/'],
    ],
    [lab('postgresql/postgresql-drivers.')],
  ),
  subject(
    [
      blueprints('app/'),
      agent('converge/commands/ converge/tasks/'),
      controller('upkeep/service-control/ upkeep/tasks/ fleet/tasks/'),
    ],
    [
      lab('apps/ deploy/deploy-tasks. deploy/deploy-prepare. deploy/deploy-signals. deploy/deploy-worker.'),
      integration('apps-control. apps-addresses.'),
    ],
  ),
  subject(
    [
      blueprints('container/'),
      controller('changes/images/ changes/placement/'),
      agent('converge/container/ converge/images/'),
      cli('tasks/images/'),
      docs('guides/images.md'),
      lab('containers/containers-service/'),
    ],
    [lab('containers/ containers/containers-volumes. apps/apps-containers.')],
  ),

  subject([['scripts/programs/sops.mjs']], [controller('records/vault/sops. changes/image-revisions.')]),
  subject(
    [['scripts/programs/seaweedfs.mjs']],
    [controller('recovery/backup/s3-seaweedfs. base/proxied-requests.')],
  ),
  subject(
    [controller('base/outgoing/')],
    [
      controller('base/proxied-requests.'),
      integration('acme. alerts. backup.'),
      lab('people/people-sso. operate/operate-export.'),
    ],
  ),

  // The project itself. `npm test` checks the other documents.
  subject(
    [integration('released/')],
    [
      integration('released'),
      controller('recovery/migrations/chain'),
      lab('controllers/controllers-migrate.'),
    ],
  ),
  subject(
    [['blueprints/', 'blueprint-kit/', 'scripts/programs/oldest-python.mjs']],
    [
      lab('systems/systems-debian-13. systems/systems-oldest- systems/systems-cloud-'),
      integration('oldest-python.'),
    ],
  ),
  subject([['scripts/lint/']], [integration('checks. python.')]),
  subject([below('test/lab/machine/')('base.ts host.ts machine.ts fabric.ts')], [['test/lab/machine/lab.']]),
  subject([['test/runner/', 'scripts/test.mjs', 'scripts/shared/']], [lab('tests/'), ['test/runner/']]),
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
