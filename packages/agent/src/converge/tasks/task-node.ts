import { mkdir, rm } from 'node:fs/promises';
import { uptime } from 'node:os';
import { servingMembers, sha256, writeFileAtomic } from '@shoal/common';
import type { TemplateFacts } from '../model/facts.js';
import { type TaskName, taskKey, taskRuntimeDirectory } from '../model/task-names.js';
import { templateMember } from '../template/context.js';

/**
 * The name of the member that should run a task that is scheduled on one node. That takes its agent. Nodes that see the
 * same members agree, and each task ranks them differently.
 */
export function taskNode(task: TaskName, members: TemplateFacts['members']): string | undefined {
  const online = members.filter(({ isOffline }) => !isOffline);
  const ranks = servingMembers(online.map(templateMember), task.service).map(
    ({ name }) => `${sha256(`${taskKey(task)} ${name}`)} ${name}`,
  );
  return ranks.sort()[0]?.split(' ')[1];
}

/** Tells the task's recorder whether this node is chosen. That expires, because others take over if this agent dies. */
export async function markChosen(task: TaskName, isIt: boolean): Promise<void> {
  const path = `${taskRuntimeDirectory}/${taskKey(task)}.chosen`;
  if (!isIt) return rm(path, { force: true });
  const mark = `${Math.floor(uptime())}\n`;
  await mkdir(taskRuntimeDirectory, { recursive: true, mode: 0o700 });
  await writeFileAtomic(path, mark);
}
