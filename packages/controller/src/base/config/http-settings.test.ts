import { formatProblems, type ShoalError } from '@shoal/common';
import t from 'tap';
import { readControllerConfig } from '../../config.js';
import { consoleAddressOf } from '../../people/access/console-address.js';

t.test("the console's address is the configured one, or where it listens", async (t) => {
  const alerts = { console: 'https://old.example/' };
  for (const [config, url] of [
    [{ http: { listen: '127.0.0.1:0' } }, 'http://127.0.0.1:4000'],
    [{ http: { listen: '[::]:0', advertise: ['shoal.example'] } }, 'https://shoal.example:4000'],
    [{ http: { certificateFile: '/c', keyFile: '/k' } }, 'https://127.0.0.1:4000'],
    [{ alerts }, 'https://old.example'],
    [{ alerts, http: { publicUrl: 'https://Bücher.example:443/' } }, 'https://xn--bcher-kva.example'],
  ] as const) {
    const address = consoleAddressOf(await readControllerConfig({ config }));
    address.listensOn(4000);
    t.equal(address.url, url);
  }
});

t.test('mistakes in the settings name the key', async (t) => {
  const urls = [
    'shoal.example',
    'https://a.example/shoal',
    'https://u:p@a.example',
    'https://a.example:99999',
  ];
  for (const http of [
    ...urls.map((publicUrl) => ({ publicUrl })),
    ...['proxy.example', '10.0.0', '10.0.0.0/33', '0.0.0.0/0'].map((one) => ({ trustedProxies: [one] })),
    { keyFile: '/k' },
    { certificateFile: '/c', keyFile: '/k', tls: 'off' as const },
  ]) {
    const error = await readControllerConfig({ config: { http } }).then(
      () => '',
      (thrown: ShoalError) => formatProblems(thrown),
    );
    t.match(error, `http.${Object.keys(http)[0]}`, error);
  }
});
