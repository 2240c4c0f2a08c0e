import { readFileSync } from 'node:fs';
import t from 'tap';
import type { RunCommand } from '../../host/command.js';
import type { Supervisor } from '../../supervise/supervisor.js';
import type { RenderedFile } from '../model/rendered.js';
import { hasOwnEtc, runWithOwnEtc } from '../testing/own-etc.test.support.js';
import { testContext } from './context.test.support.js';
import { fileHandler } from './file.js';

const path = '/etc/systemd/system/shoal-test-helper.service';

if (!hasOwnEtc) await runWithOwnEtc(t, import.meta.url);
else
  t.test('systemd reads a replaced unit file, and the old one after a rollback', async (t) => {
    const loaded: string[] = [];
    const run: RunCommand = async (command) => {
      loaded.push(`${command.join(' ')}: ${readFileSync(path, 'utf8')}`);
      return { code: 0, signal: null, missing: false, timedOut: false, lines: [] };
    };
    const context = testContext({
      directory: t.testdir(),
      run,
      supervisor: { kind: 'systemd' } as Supervisor,
    });
    const step = (content: string): RenderedFile => ({
      type: 'file',
      id: 'unit',
      path,
      content,
      mode: 0o644,
      notify: null,
    });
    await fileHandler.apply(step('old'), context);
    const undo = await fileHandler.prepareUndo(step('new'), context);
    await fileHandler.apply(step('new'), context);
    await fileHandler.undo(undo, context);
    t.same(loaded, ['systemctl daemon-reload: new', 'systemctl daemon-reload: old']);
  });
