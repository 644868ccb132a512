/**
 * Finds positions whose revision many independent numbers agree on. This is the solver's only assumption: by logic
 * alone, a log of guarded writes could have failed from its first entry to its last.
 */

import { FloatColumn, IntColumn } from './column.js';
import type { LiveKeys } from './live-keys.js';
import { noGuard, Op, type Program } from './program.js';

/** A landmark is wrong only if this many claims in a row are wrong by the same amount, on one of its sides. */
const witnessesPerSide = 5;
const searchedStepsMax = 10_000;
const none = -1;

/** A step is presumed to write, unless its guard repeats the last winner's or is older. */
const Role = { writer: 0, twin: 1, loser: 2 } as const;
type Role = (typeof Role)[keyof typeof Role];

/** A claim says which revision a step made. Both are by step, less the first. */
interface Presumptions {
  readonly fromStep: number;
  readonly claims: Float64Array;
  readonly roles: Uint8Array;
}

interface Candidate {
  /** The position before the next presumed writer: a twin may have won instead of the step. */
  position: number;
  readonly revision: number;
  /** False next to a loser, which may have won after all. */
  isClear: boolean;
}

/** A landmark lies amid a run of claims that differ exactly by the presumed writers between them. */
export function findLandmarks(
  program: Program,
  live: LiveKeys,
  fromStep: number,
  onLandmark: (position: number, revision: number) => void,
): void {
  const count = program.stepCount - fromStep;
  const presumed = { fromStep, claims: new Float64Array(count), roles: new Uint8Array(count) };
  claimByGuards(program, presumed);
  claimByValues(program, live, presumed);
  let run: Candidate[] = [];
  let expected = Number.NaN;
  let isClear = true;
  for (let step = fromStep; step < program.stepCount; step += 1) {
    const role = presumed.roles[step - fromStep];
    const revision = presumed.claims[step - fromStep] ?? 0;
    const last = run.at(-1);
    expected += Number(role === Role.writer && program.canWrite(step));
    isClear &&= role !== Role.loser;
    if (last?.revision === expected) {
      last.position = step + 1;
    }
    if (revision === 0 || role !== Role.writer) {
      continue;
    }
    if (last !== undefined) {
      last.isClear &&= isClear;
    }
    run = revision === expected ? run : [];
    run.push({ position: step + 1, revision, isClear });
    const middle = run.length > 2 * witnessesPerSide ? run[witnessesPerSide] : undefined;
    if (middle?.isClear === true) {
      onLandmark(middle.position, middle.revision);
    }
    if (middle !== undefined) {
      run.shift();
    }
    expected = revision;
    isClear = true;
  }
}

/**
 * A guard that is higher than all before it on its key names the revision of the key's last presumed put. Keys that
 * are also put without a guard claim nothing.
 */
function claimByGuards(program: Program, { fromStep, claims, roles }: Presumptions): void {
  const { firstOp, guard, kind, key: keyOf, names } = program;
  const highest = new FloatColumn(names.keys.count);
  /** 1 + the step of the key's last presumed writer. Negative if it may have lost to a later twin. */
  const winners = new IntColumn(names.keys.count);
  let lastWriter = none;
  const presume = (step: number, key: number): Role => {
    const number = guard.get(step);
    const winner = Math.abs(winners.get(key)) - 1;
    const hasPut = winner !== none && kind.get(firstOp.get(winner) + 2) === Op.put;
    if (number > highest.get(key) || (number === 0 && !hasPut)) {
      if (hasPut && winners.get(key) > 0) {
        claims[winner - fromStep] = number;
      }
      highest.set(key, Math.max(number, highest.get(key)));
      winners.set(key, step + 1);
      return Role.writer;
    }
    const isTwin = winner !== none && number === guard.get(winner);
    // The winner may have been refused, or its key may have expired.
    if (isTwin ? winner !== lastWriter : number === 0) {
      winners.set(key, -winner - 1);
    }
    return isTwin ? Role.twin : Role.loser;
  };
  for (let step = fromStep; step < program.stepCount; step += 1) {
    const key = guard.get(step) === noGuard ? 0 : keyOf.get(firstOp.get(step) + 2);
    for (const op of key === 0 ? listPuts(program, step) : []) {
      highest.set(keyOf.get(op), Number.POSITIVE_INFINITY);
    }
    const isUnguarded = key === 0 || highest.get(key) === Number.POSITIVE_INFINITY;
    roles[step - fromStep] = isUnguarded ? Role.writer : presume(step, key);
    lastWriter = roles[step - fromStep] === Role.writer && program.canWrite(step) ? step : lastWriter;
  }
}

/** A live key names the revision of its last put, if that has the live value and the put before it has another. */
function claimByValues(program: Program, { samples }: LiveKeys, { fromStep, claims }: Presumptions): void {
  const puts = new Map([...samples.keys()].map((key) => [key, [] as { step: number; op: number }[]]));
  const oldest = Math.max(fromStep, program.stepCount - searchedStepsMax);
  for (let step = program.stepCount - 1; step >= oldest; step -= 1) {
    for (const op of listPuts(program, step)) {
      puts.get(program.key.get(op))?.push({ step, op });
    }
  }
  for (const [key, { value, modRevision }] of samples) {
    const [last, earlier] = (puts.get(key) ?? [])
      .slice(0, 2)
      .map(({ step, op }) => (Buffer.compare(value, program.readValue(step, op)) === 0 ? step : undefined));
    if (last !== undefined && earlier === undefined) {
      claims[last - fromStep] = modRevision;
    }
  }
}

function listPuts({ firstOp, kind }: Program, step: number): number[] {
  const puts: number[] = [];
  for (let op = firstOp.get(step); op < firstOp.get(step + 1); op += 1) {
    if (kind.get(op) === Op.put) {
      puts.push(op);
    }
  }
  return puts;
}
