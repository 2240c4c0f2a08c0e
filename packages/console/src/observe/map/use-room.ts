import type { RefObject } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import type { Size } from './layout.js';

const leastHeight = 340;
const legendHeight = 44;

/** The space from an element's top to the end of the first screen. It is known before the first paint. */
export function useRoom(element: RefObject<HTMLElement | null>): Size {
  const [width, setWidth] = useState(window.innerWidth);
  const [height, setHeight] = useState(window.innerHeight);
  useLayoutEffect(() => {
    const measure = () => {
      if (element.current === null) return;
      const box = element.current.getBoundingClientRect();
      setWidth(box.width);
      setHeight(Math.max(leastHeight, window.innerHeight - box.top - window.scrollY - legendHeight));
    };
    measure();
    // A banner or a longer headline moves the element. The new size changes the page's, so it waits for the next frame.
    const observer = new ResizeObserver(() => requestAnimationFrame(measure));
    observer.observe(document.body);
    window.addEventListener('resize', measure);
    return () => {
      observer.disconnect();
      window.removeEventListener('resize', measure);
    };
  }, [element]);
  return { width, height };
}
