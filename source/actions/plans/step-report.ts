/** The part of a step that is done, in bytes. */
export interface StepBytes {
  readonly doneBytes: number;
  readonly ofBytes: number;
  /** The progress in better words than bytes, where the step has them. */
  readonly inWords?: string;
}

/** The reason why a step waits, in one sentence. */
export interface StepWait {
  readonly waitsFor: string;
  /** The part that is done, from 0 to 1. Undefined when it is not known. */
  readonly ratio: number | undefined;
}

export type StepReport = StepBytes | StepWait;
