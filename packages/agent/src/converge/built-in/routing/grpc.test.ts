import { needs } from '@shoal/common/testing/needs';
import { t } from 'tap';
import { endingServer, testEndings } from '../../testing/grpc.test.support.js';
import { balancers, loggedRequests, programs, serving } from '../balancers.test.support.js';
import { certificateFile, Edge, listen } from './edge.test.support.js';

for (const [index, balancer] of balancers.entries()) {
  const options = { skip: needs(...programs[balancer], 'openssl') };
  for (const [at, way] of (['service', 'site'] as const).entries())
    t.test(`${balancer} logs how a gRPC call to a ${way} ends`, options, async (t) => {
      const network = `127.141.${2 * index + at}`;
      await listen(t, endingServer(), `${network}.1`, 18400);
      const edge = await Edge.start(t, balancer, `${network}.9`, [serving('one', `${network}.1`, 'stock:h')]);
      const tls = certificateFile(t, 'lb');
      const params = {
        service: { service: 'stock', port: 18400, backendPort: 18400, tlsCertificate: tls },
        site: {
          backends: { stock: { service: 'stock', port: 18400 } },
          sites: [{ hosts: [edge.address], backend: 'stock', tls }],
        },
      };
      await edge.apply(params[way]);
      const logged = () => loggedRequests(balancer, edge.host);
      await testEndings(t, `https://${edge.address}:8443`, logged, balancer === 'nginx-lb');
    });
}
