import type { ProgramRights, Rights, Role } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../data/api/operations.js';
import { commaList } from '../data/lib/names.js';
import { useQuery } from '../data/lib/use-query.js';
import { cluster } from '../data/state/cluster.js';
import { useStore } from '../data/state/store.js';
import { Field } from './field.js';
import { ScopeChoice } from './scope-choice.js';
import { SelectField } from './select-field.js';

const meanings: Readonly<Record<Role, string>> = {
  viewer: 'Can see the cluster, but can’t change it',
  operator: 'Can also apply changes, control rollouts and drain nodes',
  admin: 'Can do everything, including managing users and tokens',
};

interface Typed {
  readonly role: Role;
  /** Undefined: all. */
  readonly sites: readonly string[] | undefined;
  readonly services: readonly string[] | undefined;
  readonly blueprints: string;
}

function rightsOf({ role, sites, services, blueprints }: Typed): ProgramRights {
  const granted = role === 'operator' ? commaList(blueprints) : [];
  const scope = { ...(sites && { sites }), ...(services && { services }) };
  return {
    role,
    ...(role !== 'admin' && (sites ?? services) && { scope }),
    ...(granted.length > 0 && { blueprints: granted }),
  };
}

/** Whether rights can be sent: a choice of locations or services needs at least one. */
export function isChosen({ scope }: Rights): boolean {
  return scope?.sites?.length !== 0 && scope?.services?.length !== 0;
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
    sites: scope?.sites,
    services: scope?.services,
    blueprints: '',
  });
  const nodes = [...useStore(cluster, (state) => state.nodes).values()];
  const { data } = useQuery((signal) => call('service.list', {}, signal), []);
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
          <ScopeChoice
            kind="location"
            known={nodes.map(({ site }) => site)}
            value={typed.sites}
            onChange={(sites) => change({ sites })}
          />
          <ScopeChoice
            kind="service"
            known={data?.services.map(({ name }) => name)}
            value={typed.services}
            onChange={(services) => change({ services })}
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
