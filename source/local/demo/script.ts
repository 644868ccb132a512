import type { DemoEntry } from './objects/entry.js';

export type DemoWrite = { readonly put: DemoEntry } | { readonly remove: string };

export type DemoStep = DemoWrite | { readonly waitMs: number };

/** One strand of the demo's life. It does no I/O: its runner takes each step, and then asks for the next. */
export type Script<Result = void> = Generator<DemoStep, Result, void>;

/** Returns the wall time in milliseconds. */
export type Clock = () => number;
