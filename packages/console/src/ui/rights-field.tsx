import type { ProgramRights, Rights, Role } from '@shoal/common';
import { listed } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { cluster } from '../data/state/cluster.js';
import { useStore } from '../data/state/store.js';
import { Field } from './field.js';
import { SelectField } from './select-field.js';

const meanings: Readonly<Record<Role, string>> = {
  viewer: 'Can see the cluster, but can’t change it',
  operator: 'Can also apply changes, control rollouts and drain nodes',
  admin: 'Can do everything, including managing users and tokens',
};

interface Typed {
  readonly role: Role;
  readonly sites: string;
  readonly services: string;
  readonly blueprints: string;
}

function namesIn(text: string): string[] {
  return text.match(/[^\s,]+/g) ?? [];
}

/** A scope can name what doesn't exist yet, so this is no error. */
function unknownText(text: string, known: readonly string[], what: string): string | undefined {
  const unknown = namesIn(text).filter((name) => !known.includes(name));
  if (unknown.length === 0) return undefined;
  const others = known.length === 0 ? '' : ` The cluster has ${listed([...new Set(known)].sort(), 8)}.`;
  return `No ${what} is named ${unknown.join(' or ')}, so that gives no rights for now.${others}`;
}

function rightsOf({ role, blueprints, ...lists }: Typed): ProgramRights {
  const given = Object.entries(lists)
    .map(([key, text]) => [key, namesIn(text)] as const)
    .filter(([, names]) => names.length > 0);
  const granted = role === 'operator' ? namesIn(blueprints) : [];
  return {
    role,
    ...(role !== 'admin' && given.length > 0 && { scope: Object.fromEntries(given) }),
    ...(granted.length > 0 && { blueprints: granted }),
  };
}

interface RightsFieldProps {
  /** What the fields show at first. */
  readonly value: Rights;
  readonly onChange: (rights: ProgramRights) => void;
  /** Also asks for the blueprints that an operator may add. Only programs can get that right. */
  readonly withBlueprints?: boolean;
}

/** Selects a role, and the sites and services that it is limited to. */
export function RightsField({
  value: { role, scope },
  onChange,
  withBlueprints = false,
}: RightsFieldProps): JSX.Element {
  const [typed, setTyped] = useState<Typed>({
    role,
    sites: scope?.sites?.join(', ') ?? '',
    services: scope?.services?.join(', ') ?? '',
    blueprints: '',
  });
  const nodes = [...useStore(cluster, (state) => state.nodes).values()];
  const knownSites = nodes.map(({ site }) => site);
  const knownServices = nodes.flatMap(({ services }) => services.map(({ service }) => service));
  const change = (part: Partial<Typed>) => {
    setTyped({ ...typed, ...part });
    onChange(rightsOf({ ...typed, ...part }));
  };
  return (
    <>
      <SelectField
        label="Role"
        options={Object.keys(meanings).map((name) => [name, name])}
        value={typed.role}
        onChange={(name) => change({ role: name as Role })}
        hint={meanings[typed.role]}
      />
      {typed.role !== 'admin' && (
        <>
          <Field
            label="Locations"
            value={typed.sites}
            onInput={(sites) => change({ sites })}
            hint={
              unknownText(typed.sites, knownSites, 'location') ??
              'Separate names with commas. Leave empty for all locations.'
            }
          />
          <Field
            label="Services"
            value={typed.services}
            onInput={(services) => change({ services })}
            hint={
              unknownText(typed.services, knownServices, 'running service') ??
              'Separate names with commas. Leave empty for all services.'
            }
          />
        </>
      )}
      {withBlueprints && typed.role === 'operator' && (
        <Field
          label="Blueprints"
          value={typed.blueprints}
          onInput={(blueprints) => change({ blueprints })}
          hint="Your own blueprints that it may add, separated by commas. They run as root on the nodes. Leave empty for none."
        />
      )}
    </>
  );
}
