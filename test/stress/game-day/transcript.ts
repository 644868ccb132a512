/** The record of one seed: the faults, what the operator typed and saw, and the invariants that broke. */

export type Invariant =
  | 'one-cluster'
  | 'no-harm'
  | 'no-loss'
  | 'commands-end'
  | 'honest-health'
  | 'right-cause'
  | 'progress'
  | 'bystander'
  | 'typeable'
  | 'no-circle'
  | 'still-serves'
  | 'one-confirmation'
  | 'no-overwrite'
  | 'ended-lease'
  | 'no-leak';

export interface Violation {
  readonly invariant: string;
  readonly text: string;
}

/** A situation that the summary of a campaign counts. */
export interface Situation {
  readonly kind: string;
  readonly detail: string;
}

const logLines = 12;

export class Transcript<Name extends string = Invariant> {
  readonly lines: string[] = [];
  /** The first violation of each invariant. */
  readonly violations: Violation[] = [];
  readonly situations: Situation[] = [];

  count(kind: string, detail: string): void {
    this.situations.push({ kind, detail });
  }

  note(text: string): void {
    this.lines.push(`${(performance.now() / 1_000).toFixed(1).padStart(6)} ${text}`);
  }

  quote(output: string): void {
    const lines = output.split('\n').filter((line) => line.trim() !== '');
    this.lines.push(...lines.map((line) => `         | ${line}`));
  }

  quoteLog(name: string, log: string): void {
    const lines = log.trimEnd().split('\n').slice(-logLines);
    this.note(`the end of ${name}:`);
    this.quote(lines.map((line) => line.slice(0, 300)).join('\n'));
  }

  violate(invariant: Name, text: string): void {
    if (!this.violations.some((each) => each.invariant === invariant)) {
      this.violations.push({ invariant, text });
      this.note(`VIOLATION of ${invariant}: ${text}`);
    }
  }
}
