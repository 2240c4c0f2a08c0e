const mostMarks = 256;

/** Estimates the age of a queue's oldest item from how far its end had grown at earlier times. */
export class QueueAge {
  #marks: { readonly end: number; readonly at: number }[] = [];

  /** The queue now reaches from `start` to `end`. Returns since when its first item waits; undefined if it is empty. */
  update(start: number, end: number, at: number): number | undefined {
    if (end !== this.#marks.at(-1)?.end) this.#marks.push({ end, at });
    this.#marks = this.#marks.filter((mark) => mark.end > start && mark.end <= end);
    if (this.#marks.length > mostMarks) this.#marks = this.#marks.filter((_, index) => index % 2 === 0);
    return this.#marks[0]?.at;
  }
}
