import { join } from 'node:path';
import type { Host } from '../../machine/host.js';

/** Changes the stored lifetime of a certificate, to less than the API allows. The controller must be stopped. */
export async function setLifetime(controller: Host, name: string, days: number): Promise<void> {
  const module = join(
    import.meta.dirname,
    '../../../../../packages/controller/dist/base/store/lmdb-store.js',
  );
  const store = await (await import(module)).LmdbStore.open(
    `${controller.root}/var/lib/shoal/controller/store`,
  );
  const key = `certificates/${name}`;
  const stored = JSON.parse(Buffer.from((await store.get(key)).value).toString());
  const version = `${Date.now()}`.padStart(16, '0');
  await store.transact({
    writes: [{ type: 'put', key, value: Buffer.from(JSON.stringify({ ...stored, days, version })) }],
  });
  await store.close();
}
