/** Records a terminal as an SVG that loops. It uses CSS keyframes, because a picture in a README runs no script. */

import type { Terminal } from '../../test/support/program/terminal.js';
import { drawRows, locateRow, wrapInSvg } from './svg.js';

interface Frame {
  readonly atMs: number;
  readonly rows: readonly string[];
}

/** A row stays the same from the frame `from` until before the frame `to`. */
interface Showing {
  readonly row: number;
  readonly drawn: string;
  readonly from: number;
  readonly to: number;
}

/** A frame that is replaced sooner is left out. */
const frameMinMs = 120;
/** Pauses are cut to this length. */
const frameMaxMs = 1_500;
const lastFrameMs = 3_000;

function listShowings(frames: readonly Frame[], row: number): readonly Showing[] {
  const drawings = frames.map(({ rows }) => rows[row] ?? '');
  const starts = drawings.flatMap((drawn, index) => (drawn === drawings[index - 1] ? [] : [index]));
  return starts.map((from, index) => ({
    row,
    drawn: drawings[from] ?? '',
    from,
    to: starts[index + 1] ?? frames.length,
  }));
}

/** Returns when each frame begins in the animation, and then its end. */
function scheduleFrames(frames: readonly Frame[]): readonly number[] {
  let atMs = 0;
  const ends = frames.map((frame, index) => {
    const next = frames[index + 1];
    atMs += next === undefined ? lastFrameMs : Math.min(frameMaxMs, next.atMs - frame.atMs);
    return atMs;
  });
  return [0, ...ends];
}

function buildStyle(frames: readonly Frame[], showings: readonly Showing[]): string {
  const times = scheduleFrames(frames);
  const totalMs = times.at(-1) ?? 0;
  const percent = (index: number): string => `${(((times[index] ?? 0) / totalMs) * 100).toFixed(2)}%`;
  const rules = showings.map(
    ({ from, to }) =>
      `.f${from}-${to}{animation-name:f${from}-${to}}@keyframes f${from}-${to}{0%{opacity:0}${percent(from)}{opacity:1}${percent(to)},to{opacity:0}}`,
  );
  return [
    `<style>use{animation:${Math.round(totalMs)}ms step-end infinite}`,
    '@media (prefers-reduced-motion:reduce){use{animation:none!important}}',
    ...new Set(rules),
    '</style>',
  ].join('\n');
}

/** A viewer that plays no animations shows this frame: the first from the middle on that is not nearly empty. */
function chooseStill(frames: readonly Frame[]): number {
  const middle = Math.floor(frames.length / 2);
  const sizes = frames.slice(middle).map(({ rows }) => rows.join('').length);
  return middle + sizes.findIndex((size) => size >= Math.max(...sizes) / 2);
}

/** Each distinct row is defined once, and shown wherever and whenever it occurs. */
function animate(frames: readonly Frame[], rows: number): readonly string[] {
  const showings = Array.from({ length: rows }, (_, row) => listShowings(frames, row)).flat();
  const drawings = [...new Set(showings.map(({ drawn }) => drawn))];
  const still = chooseStill(frames);
  return [
    buildStyle(frames, showings),
    '<defs>',
    ...drawings.map((drawn, index) => `<g id="r${index}">${drawn}</g>`),
    '</defs>',
    ...showings.map(({ row, drawn, from, to }) => {
      const opacity = from <= still && still < to ? '' : ' opacity="0"';
      return `<use href="#r${drawings.indexOf(drawn)}" y="${locateRow(row)}" class="f${from}-${to}"${opacity}/>`;
    }),
  ];
}

const partMs = 20_000;

/**
 * Records each complete frame until `ended` resolves.
 * @param skipped matches the screens to leave out, such as a wait that counts its seconds
 */
export async function recordScreen(
  terminal: Terminal,
  title: string,
  ended: Promise<void>,
  skipped?: RegExp,
): Promise<string> {
  const recorded: Frame[] = [];
  let hasEnded = false;
  // A single wait has a time limit, which a recording may exceed.
  const record = async (): Promise<void> => {
    while (!hasEnded) {
      const endMs = performance.now() + partMs;
      await terminal.until('for the next frame', () => {
        if (skipped?.test(terminal.screen()) !== true) {
          recorded.push({ atMs: performance.now(), rows: drawRows(terminal.emulator) });
        }
        return hasEnded || performance.now() > endMs;
      });
    }
  };
  const recording = record();
  await ended;
  hasEnded = true;
  await recording;
  const frames = recorded.filter(
    ({ atMs }, index) => (recorded[index + 1]?.atMs ?? Number.POSITIVE_INFINITY) - atMs >= frameMinMs,
  );
  return wrapInSvg(terminal.emulator, title, animate(frames, terminal.emulator.rows));
}
