import { useEffect, useState } from 'preact/hooks';
import type uPlot from 'uplot';
import { createStore, type Store } from '../../data/state/store.js';

/** The time under the pointer, in ms since the epoch. undefined: the pointer is elsewhere. */
export type PointerTime = Store<number | undefined>;

/** The time under the pointer, for all charts of a panel. After a tap it stays until the next one elsewhere. */
export function usePointerTime(): PointerTime {
  const [pointer] = useState(() => createStore<number | undefined>(undefined));
  useEffect(() => {
    const onPointer = ({ target }: PointerEvent) => {
      if (!(target instanceof Element && target.closest('.chart-plot'))) pointer.set(undefined);
    };
    document.addEventListener('pointerdown', onPointer);
    return () => document.removeEventListener('pointerdown', onPointer);
  }, [pointer]);
  return pointer;
}

/** Updates `pointer` while a mouse or finger moves over the chart. Returns a function that stops it. */
export function followPointer(frame: HTMLElement, plot: uPlot, pointer: PointerTime): () => void {
  const onMove = ({ clientX }: PointerEvent) => {
    const { left, width } = plot.over.getBoundingClientRect();
    const index = plot.posToIdx(Math.min(Math.max(clientX - left, 0), width));
    const seconds = plot.data[0][index];
    pointer.set(seconds == null ? undefined : seconds * 1000);
  };
  const onLeave = ({ pointerType }: PointerEvent) => {
    if (pointerType === 'mouse') pointer.set(undefined);
  };
  frame.addEventListener('pointerdown', onMove);
  frame.addEventListener('pointermove', onMove);
  frame.addEventListener('pointerleave', onLeave);
  return () => {
    frame.removeEventListener('pointerdown', onMove);
    frame.removeEventListener('pointermove', onMove);
    frame.removeEventListener('pointerleave', onLeave);
  };
}
