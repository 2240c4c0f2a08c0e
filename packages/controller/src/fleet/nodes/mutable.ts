/**
 * For objects that are made for each of thousands of nodes. Their optional members are assigned afterwards, because
 * V8 needs several times as long for a literal with a spread in it.
 */
export type Mutable<T> = { -readonly [Key in keyof T]: T[Key] };
