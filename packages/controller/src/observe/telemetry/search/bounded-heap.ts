export interface BoundedHeapOptions<T> {
  /** How many items to keep at most. */
  readonly limit: number;
  /** Their total size at most, in the unit of `sizeOf`. */
  readonly size: number;
  readonly compare: (a: T, b: T) => number;
  readonly sizeOf: (item: T) => number;
}

/** Keeps the greatest items within a count and a total size, as a binary heap with the least item on top. */
export class BoundedHeap<T> {
  readonly #options: BoundedHeapOptions<T>;
  readonly #compare: (a: T, b: T) => number;
  readonly #heap: T[] = [];
  #size = 0;
  /**
   * The greatest item that was dropped because of the total size. Items below it are ignored to avoid gaps.
   */
  #floor: T | undefined;

  constructor(options: BoundedHeapOptions<T>) {
    this.#options = options;
    this.#compare = options.compare;
  }

  /** Whether items were dropped because of the total size. */
  get overflowed(): boolean {
    return this.#floor !== undefined;
  }

  /** The greatest of those. */
  get floor(): T | undefined {
    return this.#floor;
  }

  get length(): number {
    return this.#heap.length;
  }

  /** The least item. */
  get least(): T | undefined {
    return this.#heap[0];
  }

  add(item: T): void {
    const { limit, size, sizeOf } = this.#options;
    if (this.#floor !== undefined && this.#compare(item, this.#floor) <= 0) return;
    const heap = this.#heap;
    const [least] = heap;
    if (heap.length >= limit) {
      if (least === undefined || this.#compare(item, least) <= 0) return;
      this.takeLeast();
    }
    heap.push(item);
    this.#rise(heap.length - 1);
    this.#size += sizeOf(item);
    while (this.#size > size && heap.length > 1) this.#floor = this.takeLeast();
  }

  /** Removes the least item. */
  takeLeast(): T | undefined {
    const [least] = this.#heap;
    const last = this.#heap.pop();
    if (least === undefined || last === undefined) return undefined;
    this.#size -= this.#options.sizeOf(least);
    if (this.#heap.length > 0) {
      this.#heap[0] = last;
      this.#sink();
    }
    return least;
  }

  /** All items, least first. */
  sorted(): T[] {
    return [...this.#heap].sort(this.#compare);
  }

  #less(a: number, b: number): boolean {
    const [left, right] = [this.#heap[a], this.#heap[b]];
    return left !== undefined && right !== undefined && this.#compare(left, right) < 0;
  }

  #swap(a: number, b: number): void {
    const [left, right] = [this.#heap[a], this.#heap[b]];
    if (left === undefined || right === undefined) return;
    this.#heap[a] = right;
    this.#heap[b] = left;
  }

  #rise(from: number): void {
    let index = from;
    while (index > 0) {
      const parent = (index - 1) >> 1;
      if (!this.#less(index, parent)) return;
      this.#swap(index, parent);
      index = parent;
    }
  }

  #sink(): void {
    let index = 0;
    for (;;) {
      const left = 2 * index + 1;
      const least = [left, left + 1].reduce((best, child) => (this.#less(child, best) ? child : best), index);
      if (least === index) return;
      this.#swap(index, least);
      index = least;
    }
  }
}
