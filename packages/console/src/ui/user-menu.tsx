import { scopeText } from '@shoal/common/scope';
import type { JSX } from 'preact';
import { useEffect, useId, useRef, useState } from 'preact/hooks';
import { logOut, type User } from '../data/api/session.js';
import { drafts, removeAllDrafts } from '../data/drafts/drafts.js';
import { useRequest } from '../data/lib/use-request.js';
import { navigate } from '../data/state/router.js';
import { refreshSession } from '../data/state/session.js';
import { Icon } from './icon.js';
import { Link } from './link.js';
import { Notice } from './notice.js';

/**
 * The current user and the logout button. It closes on Escape, on a click outside, or when it loses the
 * focus.
 */
export function UserMenu({ user }: { user: User }): JSX.Element {
  const [open, setOpen] = useState(false);
  const ref = useRef<HTMLDivElement>(null);
  const button = useRef<HTMLButtonElement>(null);
  const id = useId();
  useEffect(() => {
    if (!open) return;
    const onPointer = (event: PointerEvent) => {
      if (event.target instanceof Node && !ref.current?.contains(event.target)) setOpen(false);
    };
    document.addEventListener('pointerdown', onPointer);
    return () => document.removeEventListener('pointerdown', onPointer);
  }, [open]);
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key !== 'Escape' || !open) return;
    setOpen(false);
    button.current?.focus();
  };
  const onFocusOut = (event: FocusEvent) => {
    if (event.relatedTarget instanceof Node && !ref.current?.contains(event.relatedTarget)) setOpen(false);
  };
  const openAccount = () => {
    setOpen(false);
    navigate('/account');
  };
  const { error, run } = useRequest();
  const leave = async () => {
    if (drafts.get().size > 0 && !window.confirm('Log out, and discard your drafts?')) return;
    const { redirect } = await logOut();
    removeAllDrafts();
    if (redirect !== undefined) window.location.assign(redirect);
    else await refreshSession();
  };
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: it only handles Escape and focus events that bubble up.
    <div class="menu" ref={ref} onKeyDown={onKeyDown} onFocusOut={onFocusOut}>
      <button
        ref={button}
        type="button"
        class="button quiet"
        aria-expanded={open}
        aria-controls={id}
        onClick={() => setOpen(!open)}
      >
        <Icon name="user" />
        <span class="menu-name">{user.name}</span>
      </button>
      <div id={id} class="menu-panel" hidden={!open}>
        <p>
          Logged in as <strong>{user.name}</strong>
          <br />
          <span class="muted">Role: {user.role}</span>
          <br />
          <span class="muted">Scope: {scopeText(user.scope)}</span>
        </p>
        <Link to="/cli-login" class="button">
          Command line
        </Link>
        <button type="button" class="button" onClick={openAccount}>
          Your account
        </button>
        <button type="button" class="button" onClick={() => void run(leave)}>
          Log out
        </button>
        {error && (
          <Notice tone="bad" urgent title="You are still logged in">
            <p>{error.message}</p>
          </Notice>
        )}
      </div>
    </div>
  );
}
