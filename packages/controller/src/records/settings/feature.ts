import {
  createNotice,
  type Notice,
  type SettingOperations,
  type SettingsName,
  type SettingsView,
  seeAction,
} from '@shoal/common';
import type { ClusterDefaults } from '../cluster/cluster-defaults.js';
import { feature } from '../feature/feature.js';
import type { Rows } from '../feature/rows.js';
import type { StorableSection } from './read-section.js';
import { type SettingsDeps, StoredSection } from './stored-section.js';

type OpenSection = Pick<StoredSection<unknown>, 'view' | 'set'>;

export interface OperationDeps {
  readonly settingsSection: (name: SettingsName) => OpenSection;
  readonly defaults: Pick<ClusterDefaults, 'list' | 'enable'>;
}

/** Offers a section to administrators. Returns its settings, or undefined if those of `controller.yaml` apply. */
export type FollowSettings = <Config>(rules: StorableSection<Config>) => Promise<Config | undefined>;

const operations: Rows<SettingOperations, OperationDeps> = {
  'setting.get': {
    summary: 'Show the settings of alerts, backups or single sign-on, without their secrets',
    role: 'admin',
    http: { method: 'GET', path: '/settings/:name' },
    run: async ({ name }, { parts }) => parts.settingsSection(name).view(),
  },
  'setting.set': {
    summary: 'Replace the stored settings of alerts, backups or single sign-on',
    role: 'admin',
    http: { method: 'POST', path: '/settings/:name' },
    audit: { input: ({ name }) => ({ name }), writtenByPart: () => true },
    run: (input, { parts, actor }) => parts.settingsSection(input.name).set(input, actor),
  },
  'setting.list-defaults': {
    summary: 'List the safety settings with their values',
    role: 'admin',
    http: { method: 'GET', path: '/safer-defaults' },
    run: (_input, { parts }) => parts.defaults.list(),
  },
  'setting.enable-defaults': {
    summary: 'Turn on a default that an upgrade has left off',
    role: 'admin',
    http: { method: 'POST', path: '/safer-defaults' },
    audit: { input: (input) => input },
    run: ({ names }, { parts }) => parts.defaults.enable(names),
  },
};

const pages = { alerts: '/alerts', backup: '/backups', sso: '/single-sign-on' } as const;

function unusableNotices({ name, problem }: SettingsView): Notice[] {
  if (problem === null) return [];
  return [
    createNotice({
      code: 'settings-unusable',
      severity: 'critical',
      subject: { kind: 'controller', name: '' },
      text: `The stored settings of ${name} aren't in force: ${problem}`,
      actions: [seeAction(`shoal settings show ${name}`, pages[name])],
    }),
  ];
}

/** Sections of `controller.yaml` that are kept in the store. The features that own them open later. */
export const storedSettings = feature({
  name: 'stored settings',
  operations,
  open(deps: SettingsDeps & Pick<OperationDeps, 'defaults'>) {
    const sections = {} as Record<SettingsName, OpenSection>;
    const followSettings: FollowSettings = (rules) => {
      const section = new StoredSection(deps, rules);
      sections[rules.section.storedAs] = section;
      return section.load();
    };
    return {
      parts: {
        defaults: deps.defaults,
        followSettings,
        settingsSection: (name: SettingsName) => sections[name],
      },
      notices: () => Object.values(sections).flatMap((section) => unusableNotices(section.view())),
    };
  },
});
