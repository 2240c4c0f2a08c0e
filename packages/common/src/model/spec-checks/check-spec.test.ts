import t from 'tap';
import { complaint, errorOf, spec } from '../manifest/web-spec.test.support.js';

t.test('faulty specs are told with file, line and column', async (t) => {
  const table: readonly (readonly [string, string])[] = [
    [
      'cluster: demo\nservices:\n  web:\n    nodes: all\n    blueprnt: web\n',
      'cluster.yaml:5:5: unknown key "blueprnt" in services.web; did you mean "blueprint"?',
    ],
    ['services: {}\ncluser: x', 'cluster.yaml:2:1: unknown key "cluser"; did you mean "cluster"?'],
    [
      'cluster: A B\nservices: {}',
      `cluster.yaml:1:10: cluster: expected the cluster's name: 1 to 63 of a-z, 0-9, '-' and '.', found string "A B"`,
    ],
    [
      'cluster: a\nservices:\n  Web: {blueprint: web, nodes: all}',
      `cluster.yaml:3:3: bad key "Web" in services: expected a service's name: 1 to 63 of a-z, 0-9 and '-', starting with a letter`,
    ],
    [
      'cluster: a\nservices: {}\nrollout: {nodeDeadline: 5 minutes}',
      'cluster.yaml:3:25: rollout.nodeDeadline: expected a length of time such as 500ms, 10s, 5m, 24h or 7d, found string "5 minutes"',
    ],
    [
      spec('blueprint: web\nnodes: al'),
      'cluster.yaml:5:12: services.web.nodes: expected "all", found string "al"; did you mean "all"?',
    ],
    [
      spec('blueprint: web\nnodes: 3'),
      'cluster.yaml:5:12: services.web.nodes: expected "all", a list of node names, or a mapping with site or labels, found number 3',
    ],
    [
      spec('blueprint: web\nnodes: {sit: x}'),
      'cluster.yaml:5:13: unknown key "sit" in services.web.nodes; did you mean "site"?',
    ],
    [
      spec('blueprint: web\nnodes: [n1, n2, n1]\nparams: {root: /}'),
      'cluster.yaml:5:21: services.web.nodes[2]: duplicate entry "n1"',
    ],
    [spec('blueprint: wbe\nnodes: all'), 'cluster.yaml:4:16: unknown blueprint "wbe"; did you mean "web"?'],
    [spec('blueprint: mail\nnodes: all'), 'cluster.yaml:4:16: unknown blueprint "mail"; available: web'],
    [
      spec('blueprint: web@2.0.0\nnodes: all'),
      'cluster.yaml:4:16: blueprint "web" has no version 2.0.0 here; available: 1.0.0. Remove "@2.0.0", and write only "blueprint: web"',
    ],
    [
      spec('blueprint: web\nnodes: [n3]\nparams: {root: /}'),
      'cluster.yaml:5:13: unknown node "n3"; available: n1, n2',
    ],
    [
      spec('blueprint: web\nnodes: {site: nort}\nparams: {root: /}'),
      'cluster.yaml:5:19: unknown location "nort"; did you mean "north"?',
    ],
    [
      `${spec('blueprint: web\nnodes: all\nparams: {root: /}')}\nrollout: {order: [nort], canary: {nodes: [n3]}}`,
      'cluster.yaml:8:19: unknown location "nort"; did you mean "north"?\ncluster.yaml:8:43: unknown node "n3"; available: n1, n2',
    ],
    [
      spec('blueprint: web\nnodes: all\nparams: {root: /}\nperNode: {m9: {}}'),
      'cluster.yaml:7:15: unknown node "m9"; available: n1, n2',
    ],
    [
      spec('blueprint: web\nnodes: all\nparams: {root: /, prot: 1}'),
      'cluster.yaml:6:23: unknown parameter "prot" of blueprint "web"; did you mean "port"?',
    ],
    [
      spec('blueprint: web\nnodes: all\nparams: {root: /, port: "8o"}'),
      'cluster.yaml:6:29: services.web.params.port: expected an integer, found string "8o"',
    ],
    [
      spec('blueprint: web\nnodes: all\nparams: {root: /}\nperSite:\n  south: {pool: [{host: 5}]}'),
      'cluster.yaml:8:29: services.web.perSite.south.pool[0].host: expected a string, found number 5',
    ],
    ...(
      [
        [
          '{/a: {to: x1}}',
          '6:40: services.web.params.paths["/a"].to: expected a name of small letters, found string "x1"',
        ],
        [
          '{/a: {to: x, mode: strct}}',
          '6:49: services.web.params.paths["/a"].mode: expected one of "strict", "loose", found string "strct"; did you mean "strict"?',
        ],
        [
          '{/a: {to: x, retries: [1, 12]}}',
          '6:56: services.web.params.paths["/a"].retries[1]: expected a number <= 9, found number 12',
        ],
        [
          '{/a: {to: x, retries: [1, 1]}}',
          '6:56: services.web.params.paths["/a"].retries[1]: duplicate entry number 1',
        ],
        [
          '{/a: {to: x, mod: 1}}',
          '6:43: unknown key "mod" in services.web.params.paths["/a"]; did you mean "mode"?',
        ],
        ['{/a: {}}', '6:31: missing key "to" in services.web.params.paths["/a"]'],
        ['{a: {to: x}}', '6:31: bad key "a" in services.web.params.paths: expected a path'],
        ['[]', '6:30: services.web.params.paths: expected a mapping, found an empty list'],
      ] as const
    ).map(([paths, expected]): readonly [string, string] => [
      spec(`blueprint: web\nnodes: all\nparams: {root: /, paths: ${paths}}`),
      `cluster.yaml:${expected}`,
    ]),
    [
      spec('blueprint: web\nnodes: all'),
      'cluster.yaml:3:3: missing parameter "root" of blueprint "web": Directory that is served',
    ],
    [
      spec('blueprint: web\nnodes: all\nperNode: {n1: {root: /}}'),
      'cluster.yaml:3:3: missing parameter "root" of blueprint "web" on n2: Directory that is served',
    ],
    [
      spec(
        'blueprint: web\nnodes: all\nneeds: [auht]\nparams: {root: /}',
        '  auth: {blueprint: web, nodes: all, params: {root: /}}',
      ),
      'cluster.yaml:6:13: unknown service "auht"; did you mean "auth"?',
    ],
    [
      spec('blueprint: web\nnodes: all\nneeds: [web]\nparams: {root: /}'),
      'cluster.yaml:6:13: services need each other in a cycle: web -> web',
    ],
    [
      spec(
        'blueprint: web\nnodes: all\nneeds: [a]\nparams: {root: /}',
        '  a: {blueprint: web, nodes: all, params: {root: /}, needs: [c, b]}\n  c: {blueprint: web, nodes: all, params: {root: /}}\n  b: {blueprint: web, nodes: all, params: {root: /}, needs: [a]}',
      ),
      'cluster.yaml:8:65: services need each other in a cycle: a -> b -> a',
    ],
    [
      spec('blueprint: web\nnodes: all\nneeds: web'),
      'cluster.yaml:6:12: services.web.needs: expected a list, found string "web"',
    ],
    [spec('blueprint: web\nnodes: [n1]\nperNode: {n1: {root: /}}'), 'fine'],
    [spec('blueprint: web@1.0.0\nnodes: {site: south}\nparams: {root: /}'), 'fine'],
  ];
  for (const [text, expected] of table) t.equal(complaint(text), expected, text);
});

t.test('a node runs at most 200 services', async (t) => {
  const many = (count: number) =>
    `cluster: demo\nservices:\n${Array.from({ length: count }, (_, i) => `  s${i}: { blueprint: web, nodes: [n2], params: { root: / } }\n`).join('')}`;
  t.equal(complaint(many(200)), 'fine');
  t.match(complaint(many(201)), 'cluster.yaml:203:3: node "n2" would run 201 services, but the limit is 200');
});

t.test('a missing or invalid key has a code, in the spec and in parameters', async (t) => {
  const paths = (value: string) => spec(`blueprint: web\nnodes: all\nparams: {root: /, paths: ${value}}`);
  t.has(errorOf('services: {}')?.problems, [{ code: 'key-missing', key: 'cluster' }]);
  t.has(errorOf(paths('{/a: {}}'))?.problems, [{ code: 'key-missing', key: 'to' }]);
  t.has(errorOf(paths('{a: {to: x}}'))?.problems, [
    { code: 'key-invalid', path: '/services/web/params/paths/a' },
  ]);
});
