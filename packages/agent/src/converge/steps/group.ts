import { coded } from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import { holds, mustRun, type StepHandler } from '../context/step-handler.js';
import type { RenderedGroup } from '../model/rendered.js';
import { findGroup } from './accounts.js';

/** What undoing a group step needs. */
export interface GroupUndo {
  readonly name: string;
  /** Whether the group existed before and has to stay. */
  readonly existed: boolean;
}

const timeoutMs = 60_000;

/** A group exists. */
export const groupHandler: StepHandler<RenderedGroup, GroupUndo> = {
  async check({ name, gid }, context) {
    const found = await findGroup(name, context.ask);
    if (found !== undefined) {
      if (gid === undefined || gid === found.gid) return holds;
      throw new StepError(coded('group-id-differs', { name, found: found.gid, expected: gid }));
    }
    const holder = gid === undefined ? undefined : await findGroup(gid, context.ask);
    if (holder !== undefined)
      throw new StepError(coded('group-id-taken', { name, id: holder.gid, holder: holder.name }));
    return { holds: false, difference: `new group ${name}${gid === undefined ? '' : `, id ${gid}`}` };
  },

  async prepareUndo({ name }, context) {
    return { name, existed: (await findGroup(name, context.ask)) !== undefined };
  },

  async apply({ name, gid, system }, context) {
    const id = gid === undefined ? [] : ['--gid', String(gid)];
    await mustRun(context.run, ['groupadd', ...(system ? ['--system'] : []), ...id, name], { timeoutMs });
    return `group ${name} added`;
  },

  async undo({ name, existed }, context) {
    if (existed) return `group ${name} existed before and is kept`;
    if ((await findGroup(name, context.ask)) === undefined) return `group ${name} doesn't exist`;
    await mustRun(context.run, ['groupdel', name], { timeoutMs });
    return `group ${name} removed`;
  },
};
