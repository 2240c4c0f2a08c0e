import type { CertificateView } from '@shoal/common';
import { freeName } from '@shoal/common/recipes';
import { coversHost } from '@shoal/common/routing';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { Field } from '../../ui/field.js';
import { SelectField } from '../../ui/select-field.js';
import { type BalancerContext, type Edit, RouteChange } from './route-change.js';
import { addHost } from './route-edits.js';
import { readPort, useBackend, useHosts } from './route-fields.js';

// No stored name has these characters.
const [asNew, none] = ['(new)', '(none)'];

/** Adds a virtual host. It suggests a stored certificate that is valid for the names, or else a new one. */
export function HostForm({
  context,
  certificates,
}: {
  context: BalancerContext;
  certificates: readonly CertificateView[];
}): JSX.Element {
  const { params, list } = context;
  const hosts = useHosts('Such as shop.example or *.shop.example. Separate several with spaces.');
  const backend = useBackend(context);
  const [picked, setPicked] = useState<string>();
  const presentPort = String(params.tlsPort ?? 443);
  const [tlsPort, setTlsPort] = useState(presentPort);
  const fitting = certificates
    .filter(({ notAfter }) => notAfter === null || notAfter > Date.now())
    .filter((one) => hosts.names.length > 0 && hosts.names.every((host) => coversHost(one.hosts, host)));
  const chosen = picked ?? (fitting.find(({ source }) => source !== 'cluster') ?? fitting[0])?.name ?? asNew;
  const names = certificates.map(({ name }) => name);
  const opensHttps =
    chosen !== none && !list.tables.some(({ routes }) => routes.some(({ protocol }) => protocol === 'https'));
  const edit: Edit = (editor) => {
    const all = hosts.read(editor);
    const created = freeName(/[a-z0-9][\w.-]{0,55}/.exec(all.join())?.[0] ?? 'site', (name) =>
      names.includes(name),
    );
    if (chosen === asNew)
      editor.otherEdits.push({ op: 'set', path: ['create', 'certificates', created], value: { hosts: all } });
    if (opensHttps && tlsPort !== presentPort) editor.update('tlsPort', () => readPort(tlsPort, 'tlsPort'));
    addHost(
      editor,
      all,
      backend.read(editor),
      chosen === none ? undefined : chosen === asNew ? created : chosen,
    );
    return `adds the virtual host ${all[0]}`;
  };
  return (
    <RouteChange context={context} host={hosts.names[0]} edit={edit}>
      {(controls) => (
        <>
          {hosts.render(controls)}
          {backend.render(controls)}
          <SelectField
            label="Certificate"
            options={[
              [asNew, 'New certificate from the cluster’s CA'],
              ...names.map((name) => [name, name] as const),
              [none, params.tlsCertificate ? 'The load balancer’s default' : 'None: only HTTP'],
            ]}
            value={chosen}
            onChange={setPicked}
            error={controls.errorAt('tls') ?? controls.errorAt('tls/certificate')}
            hint={
              <>
                {chosen === asNew && 'Browsers warn about the cluster’s CA until you import it. '}
                <a href="/certificates" target="_blank" rel="noopener">
                  Order or import a certificate in a new tab
                </a>
              </>
            }
          />
          {opensHttps && (
            <Field
              label="HTTPS port"
              value={tlsPort}
              onInput={setTlsPort}
              error={controls.errorAt('tlsPort')}
            />
          )}
        </>
      )}
    </RouteChange>
  );
}
