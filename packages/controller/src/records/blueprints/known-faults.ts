import { compareVersions, createNotice, type Notice, type NoticeAction, specWords } from '@shoal/common';
import type { RevisionContent } from '../manifests/manifests.js';

/** `since` is the first version with the fault. With `key`, it only affects services that have this key anywhere. */
type Fault = readonly [blueprint: string, since: string, fixedIn: string, text: string, key?: string];

const faults: readonly Fault[] = [
  ['blocklist', '1.0.0', '1.1.0', "Python 3.10 ignores HAProxy's log"],
  ['files', '1.0.0', '1.1.0', "the program doesn't start on Python 3.10"],
  ['keepalived', '1.0.0', '1.1.0', "the program doesn't start on Python 3.10"],
  ['openldap', '1.0.0', '1.1.0', "the server doesn't start on Debian 13 or Python 3.10"],
  ['redis', '1.0.0', '1.1.0', "the program doesn't start on Python 3.10"],
  ['haproxy', '1.0.0', '1.5.0', 'a restart overwrites the access log'],
  ['files', '1.0.0', '1.1.0', 'emptying a shared folder on one node deletes its files on all'],
  ['keycloak', '1.0.0', '1.1.0', "the mask in an exported realm becomes a client's secret"],
  ['keycloak', '1.0.0', '1.1.0', "new groups and clients' service accounts aren't added to a realm"],
  ['keycloak', '1.0.0', '1.1.0', "the device flow's settings are reset"],
  ['keycloak', '1.0.0', '1.1.0', 'a change of the mail server loses its password from Keycloak 26.8'],
  ['krakend', '1.0.0', '1.5.0', 'a rate limit of 0 or below 1 becomes 1 a second'],
  ['krakend', '1.0.0', '1.5.0', "the license's limit applies per `every` instead of per second"],
  ['krakend', '1.0.0', '1.5.0', "an endpoint's own `max_rate: 0` can make the configuration invalid"],
  ['krakend', '1.0.0', '1.5.0', 'clients can choose their address if no proxy is listed'],
  ['krakend', '1.0.0', '1.5.0', 'every user of the host can read its environment'],
  ['openldap', '1.0.0', '1.1.0', 'an imported administrator keeps the old password'],
  ['openldap', '1.0.0', '1.1.0', 'a node that lost its data can start an empty directory'],
  ['postgresql', '1.0.0', '1.1.0', 'a node that once ran it alone can start as a second primary'],
  ['redis', '1.0.0', '1.1.0', 'a replica that lost its keys can be elected'],
  ['redis', '1.0.0', '1.1.0', 'a node that was removed before others can start alone with outdated data'],
  ['nginx', '1.0.0', '1.5.0', "a proxy_set_header in extraConfig removes Shoal's headers"],
  ['nginx-lb', '1.0.0', '1.5.0', "a proxy_set_header in extraConfig removes Shoal's headers"],
  ['nginx', '1.1.0', '1.5.0', "logrotate can't make it reopen its logs on Debian"],
  ['nginx-lb', '1.1.0', '1.5.0', "logrotate can't make it reopen its logs on Debian"],
  [
    'haproxy',
    '1.5.0',
    '1.6.0',
    'clients can send the copyHeaders of forwardAuth on other routes',
    'copyHeaders',
  ],
  [
    'nginx-lb',
    '1.5.0',
    '1.6.0',
    'clients can send the copyHeaders of forwardAuth on other routes',
    'copyHeaders',
  ],
  ['keycloak', '1.1.0', '1.2.0', 'users who are disabled in the directory keep their sessions', 'directory'],
  ['postgresql', '1.0.0', '1.2.0', 'a failover after a partition or a freeze can lose confirmed writes'],
  ['postgresql', '1.0.0', '1.2.0', 'a primary that accepts no connections counts as healthy'],
  ['oauth2-proxy', '1.0.0', '1.1.0', 'the default download, 7.15.1, has known vulnerabilities'],
  ['haproxy', '1.0.0', '1.7.0', "a POST that its backend doesn't answer can run twice, and isn't logged"],
  ['haproxy', '1.6.0', '1.7.0', 'a client that leaves during a restart can crash HAProxy 2.6'],
];

const reapply: NoticeAction = {
  code: 'spec-reapply',
  text: 'Apply the spec again to get the corrected version',
  command: specWords.apply.command,
  link: '/apply',
};

/** A notice for each service whose version of a built-in blueprint has known faults. */
export function faultNotices({ spec, blueprints }: Pick<RevisionContent, 'spec' | 'blueprints'>): Notice[] {
  return Object.entries(spec.services).flatMap(([service, definition]) => {
    const { blueprint: written } = definition;
    const { name, version = '' } = blueprints.get(written) ?? {};
    const texts = faults
      .filter(([of]) => of === name)
      .filter(
        ([, since, fixedIn]) => compareVersions(since, version) <= 0 && compareVersions(version, fixedIn) < 0,
      )
      .filter(([, , , , key]) => key === undefined || JSON.stringify(definition).includes(`"${key}":`))
      .map(([, , , text]) => text);
    if (texts.length === 0) return [];
    const isPinned = written !== name;
    const remedy = isPinned ? `. Remove @${version} from the spec to get the corrected version` : '';
    return createNotice({
      code: 'blueprint-faulty',
      subject: { kind: 'service', name: service },
      text: `${service} uses ${name}@${version}, in which ${texts.join(', and ')}${remedy}`,
      actions: isPinned ? [] : [reapply],
    });
  });
}
