import { mkdir, rm } from 'node:fs/promises';
import { uptime } from 'node:os';
import { servingMembers, sha256, writeFileAtomic } from '@shoal/common';
import type { TemplateFacts } from '../model/facts.js';
import { type TaskName, taskKey, taskRuntimeDirectory } from '../model/task-names.js';
import { templateMember } from '../template/context.js';

/**
 * Whether this node runs a task that is scheduled on one node. Nodes that see the same members agree, and each task
 * ranks them differently. A node that hasn't found the others again after its start leaves it to them.
 */
export function isChosen(
  task: TaskName,
  { members, node, isRejoining }: Pick<TemplateFacts, 'members' | 'node' | 'isRejoining'>,
): boolean {
  return isRejoining !== true && taskNode(task, members) === node.name;
}

/** The name of the member that should run such a task. That takes its agent. */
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
  await mkdir(taskRuntimeDirectory, { recursive: true, mode: 0o700 });
  await writeFileAtomic(path, `${Math.floor(uptime())}\n`);
}
