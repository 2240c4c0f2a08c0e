import { builtinBlueprintsDir, loadBlueprints } from '@shoal/common';
import t from 'tap';
import { groups } from './blueprint-cases.js';
import { assertRefused, testBlueprints } from './each-blueprint.js';

// Each built-in blueprint except KrakenD's on Debian 13: applied, changed and rebooted, with a client's answer after
// each.

process.env['SHOAL_LAB_SUITE'] = 'trixie';
const { cluster, tried } = await testBlueprints(t, {}, ...Object.values(groups));

t.test('each blueprint was tried, and each host has Debian 13', async (t) => {
  const all = await loadBlueprints([builtinBlueprintsDir()]);
  // Debian has no KrakenD to adopt.
  t.same(new Set([...tried(), 'adopted-krakend']), new Set(all.list().map(({ name }) => name)));
  for (const host of [cluster.controller, ...cluster.nodes])
    t.match(await host.read('/etc/debian_version'), /^13\./);
});

t.test('a plan says that a host has too old a Python', async (t) => {
  const box = cluster.lab.host('box');
  await box.exec('rm -f /usr/bin/python3');
  await box.write('/usr/bin/python3', '#!/bin/sh\necho Python 3.8.10\n', 0o755);
  await assertRefused(
    t,
    cluster,
    { blocklist: { node: 'box', params: {} } },
    /The blueprint blocklist needs systemd, apt, and Python 3.10 or later/,
  );
});
