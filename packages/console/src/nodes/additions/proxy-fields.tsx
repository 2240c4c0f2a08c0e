import { cleanHost } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { Field } from '../../ui/field.js';
import type { TypedProxy } from './rows.js';

/** Asks for the HTTP proxy of the new hosts. */
export function ProxyFields(props: {
  proxy: TypedProxy;
  onChange: (proxy: TypedProxy) => void;
}): JSX.Element {
  const { proxy, onChange } = props;
  const [startsOpen] = useState(proxy.url !== '');
  const field = (key: keyof TypedProxy) => ({
    value: proxy[key],
    onInput: (text: string) => onChange({ ...proxy, [key]: text }),
  });
  return (
    <details open={startsOpen}>
      <summary>The hosts need an HTTP proxy</summary>
      <div class="proxy-fields">
        <Field
          label="Proxy"
          {...field('url')}
          clean={cleanHost}
          hint="Such as http://proxy.example.com:3128"
        />
        <Field
          label="Exceptions"
          {...field('except')}
          clean={cleanHost}
          hint="Domains and networks to reach directly, separated by commas"
        />
        <Field label="Proxy user" {...field('user')} autocomplete="off" hint="Only if it needs a login" />
        <Field label="Proxy password" {...field('password')} type="password" autocomplete="new-password" />
      </div>
    </details>
  );
}
