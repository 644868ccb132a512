/** The part of a step that is done, in bytes. */
export interface StepBytes {
  readonly doneBytes: number;
  readonly ofBytes: number;
  /** The progress in better words than bytes, where the step has them. Safe text. */
  readonly inWords?: string;
}

/** The reason why a step waits, in one sentence of safe text. */
export interface StepWait {
  readonly waitsFor: string;
  /** The part that is done, from 0 to 1. Undefined when it is not known. */
  readonly ratio: number | undefined;
}

export type StepReport = StepBytes | StepWait;
