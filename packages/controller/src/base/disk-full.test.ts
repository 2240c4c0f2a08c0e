import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { needs } from '@shoal/common/testing/needs';
import { tinyDisk } from '@shoal/common/testing/tiny-disk';
import { t } from 'tap';
import { startController } from '../controller.js';

t.test(
  'only the first start needs space, and a full disk is reported while it lasts',
  { skip: needs('mount') },
  async (t) => {
    const disk = tinyDisk(24 * 1024);
    const local = { listen: '127.0.0.1:0' };
    const config = {
      dataDir: join(disk, 'data'),
      http: local,
      grpc: { listen: '127.73.46.1:9898' },
      gossip: local,
      log: { level: 'silent' },
    };
    const filler = join(disk, 'filler');
    const fill = () =>
      t.throws(() => writeFileSync(filler, Buffer.alloc(25 * 1024 * 1024)), { code: 'ENOSPC' });
    fill();
    await t.rejects(startController({ config }), { code: 'resource_exhausted' });
    rmSync(filler);
    await (await startController({ config })).stop();
    fill();
    const controller = await startController({ config });
    t.teardown(() => controller.stop());
    const isReported = async () =>
      (await controller.parts.status.view()).notices.some(({ code }) => code === 'disk-full');
    t.ok(await isReported());
    rmSync(filler);
    t.notOk(await isReported());
  },
);
