import type { ListedRoute } from '@shoal/common';
import { bareHost, cleanHost } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { Field } from '../../ui/field.js';
import { SelectField } from '../../ui/select-field.js';
import { type BalancerEditor, type RouteAddress, refusal } from './balancer-editor.js';
import type { BalancerContext, FormControls } from './route-change.js';
import { type BackendChoice, convertToHost } from './route-edits.js';

/** Fields that several forms have. Their state outlives the review. */
interface FieldGroup<Value> {
  readonly render: (controls: FormControls) => JSX.Element;
  /** Throws a `refusal` for wrong input. */
  readonly read: (editor: BalancerEditor) => Value;
}

/** A form for one row of the table. */
export interface RowFormProps {
  readonly context: BalancerContext;
  readonly route: ListedRoute;
}

/** Throws a `refusal` at this key if the value is empty. */
export function required<Value extends { length: number }>(value: Value, key: string): Value {
  if (value.length === 0) throw refusal('This is required', key);
  return value;
}

/** Throws a `refusal` at this key if the text is no port. */
export function readPort(text: string, key: string): number {
  if (!/^\d+$/.test(text)) throw refusal('Expected a number from 1 to 65535', key);
  return Number(text);
}

/** `admin/` and `/admin/*` mean `/admin`. */
export function readPath(text: string): string {
  return `/${text.replace(/\/\*?$/, '').replace(/^\//, '')}`;
}

/** Host names, also pasted as URLs. */
export function useHosts(hint: string): FieldGroup<string[]> & { readonly names: readonly string[] } {
  const [text, setText] = useState('');
  const words = text.match(/[^\s,]+/g) ?? [];
  const names = [...new Set(words.map(bareHost))];
  return {
    names,
    read: () => required(names, 'hosts'),
    render: ({ errorAt }) => (
      <Field
        label="Host names"
        value={text}
        onInput={setText}
        clean={cleanHost}
        hint={hint}
        error={errorAt('hosts')}
        autocomplete="off"
      />
    ),
  };
}

/** Where requests go. `onlyServices`: for the parameter `paths`. */
export function useBackend(
  { service: balancer, spec, params, list }: BalancerContext,
  onlyServices = false,
): FieldGroup<BackendChoice> {
  const backends = Object.entries(onlyServices ? {} : (params.backends ?? {})).filter(
    ([, one]) => !one.primaryOnly,
  );
  const services = Object.keys(spec.services).filter((name) => name !== balancer);
  const options: (readonly [string, string])[] = [
    ['', 'Choose…'],
    ...backends.map(([name]) => [`backend ${name}`, `Backend ${name}`] as const),
    ...services.map((name) => [`service ${name}`, `Service ${name}`] as const),
    ...(onlyServices ? [] : [['server', 'A server outside the cluster…'] as const]),
  ];
  const [chosen, setChosen] = useState('');
  const [ports, setPorts] = useState<Readonly<Record<string, string>>>({});
  const [address, setAddress] = useState('');
  const [kind, name = ''] = chosen.split(' ');
  const port = ports[chosen] ?? String(list.servicePorts[name] ?? '');
  return {
    read() {
      if (kind === 'service') return { service: name, port: readPort(port, 'port') };
      if (kind !== 'server') return required(name, 'backend');
      return { servers: [{ address: required(address, 'address').replace(/^http:\/\/|\/$/g, '') }] };
    },
    render: ({ errorAt }) => (
      <>
        <SelectField
          label="Send requests to"
          options={options}
          value={chosen}
          onChange={setChosen}
          error={errorAt('backend')}
        />
        {kind === 'service' && (
          <Field
            label="Port"
            value={port}
            onInput={(text) => setPorts({ ...ports, [chosen]: text })}
            hint={`Where ${name} serves HTTP on its nodes.`}
            error={errorAt('port')}
          />
        )}
        {kind === 'server' && (
          <Field
            label="Address"
            value={address}
            onInput={setAddress}
            clean={cleanHost}
            hint="Host and port for HTTP, such as 10.0.0.5:8080."
            error={errorAt('address')}
          />
        )}
      </>
    ),
  };
}

/** What a rule is for: the row's route, or a virtual host or one of its paths. A row without a host name gets one. */
export function useRuleAddress({ context, route }: RowFormProps): FieldGroup<RouteAddress> & RouteAddress {
  const typed = useHosts(
    'Rules need a virtual host. List all names and IP addresses that clients use: others will get a 404.',
  );
  const [text, setText] = useState('');
  const path = readPath(text);
  const match = route.match ?? (path === '/' ? undefined : { path, exact: false, headers: {} });
  const isNamed = route.hosts.length > 0;
  const address = { hosts: isNamed ? route.hosts : typed.names, ...(match && { match }) };
  return {
    ...address,
    read(editor) {
      if (!isNamed) convertToHost(editor, typed.read(editor), context.list.servicePorts);
      return address;
    },
    render: (controls) => (
      <>
        {!isNamed && typed.render(controls)}
        {!route.match && (
          <Field
            label="Path"
            value={text}
            onInput={setText}
            hint="Such as /admin, to protect only that path and all below it. Empty: everything."
            error={controls.errorAt('path')}
            autocomplete="off"
          />
        )}
      </>
    ),
  };
}
