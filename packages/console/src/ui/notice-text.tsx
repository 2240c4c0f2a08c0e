import type { Notice, NoticeAction, Rights } from '@shoal/common';
import type { JSX } from 'preact';
import { withFullStop } from '../data/lib/format.js';
import { localText } from '../data/lib/notices.js';
import { may } from '../data/state/roles.js';
import { useRights } from '../data/state/session.js';
import { Link } from './link.js';

interface NoticeTextProps {
  readonly notice: Pick<Notice, 'text' | 'actions'> & Partial<Pick<Notice, 'at' | 'parts'>>;
  /** Leaves out links, for the page or dialog that they lead to. */
  readonly plain?: boolean;
}

/** A message from the controller with its suggested actions. */
export function NoticeText({ notice, plain = false }: NoticeTextProps): JSX.Element {
  const { text, actions } = notice;
  const offersUndo = may(useRights().role, 'operator') && !plain;
  return (
    <>
      {text !== '' && withFullStop(localText(notice, Date.now()))}
      {(offersUndo ? actions.map(withDialog) : actions).map((action) => (
        <span key={`${action.code} ${action.command}`}>
          {' '}
          <ActionText action={action} plain={plain} />
        </span>
      ))}
    </>
  );
}

/** One click opens the dialog that restores a revision, for the same services as the command. */
function withDialog(action: NoticeAction): NoticeAction {
  if (action.code !== 'revision-restore') return action;
  const services = [...action.command.matchAll(/ --service (\S+)/g)].map(([, name]) => name).join();
  return { ...action, link: `${action.link}?do=restore${services && `&services=${services}`}` };
}

/** A link to the page for an action. If there is none, or the user's role doesn't allow it: the command. */
function ActionText({ action, plain }: { action: NoticeAction; plain: boolean }): JSX.Element | null {
  const { code, text, command, link } = action;
  const isAllowed = mayOpen(useRights(), link ?? '');
  if (link === window.location.pathname && !plain) return null;
  if (link !== null && isAllowed && !plain) {
    return <Link to={link}>{code === 'see' ? seeWords(link) : text}</Link>;
  }
  return (
    <>
      {text}: <code>{command}</code>
    </>
  );
}

function mayOpen({ role, scope }: Rights, link: string): boolean {
  if (link.startsWith('/license?')) return may(role, 'admin');
  if (link === '/backups' || link === '/single-sign-on') return may(role, 'admin');
  if (link.startsWith('/recovery')) return may(role, 'operator') && scope === undefined;
  return !link.startsWith('/apply') || may(role, 'operator');
}

/** `See node-2`: what a link shows, because several of them can be in a row. */
function seeWords(link: string): string {
  const [, section, name = ''] = link.split('/');
  if (name === '') return `See ${section?.replaceAll('-', ' ')}`;
  return `See ${section === 'rollouts' ? 'the rollout' : decodeURIComponent(name)}`;
}
