import { byteSize } from '../../base/text/quantities.js';
import { escapeRow, safeText } from '../../base/text/safe-text.js';
import type { Task } from '../../etcd/snapshots/restore-snapshot.js';
import type { CommandIo } from './command.js';
import { restartLine, writeWithoutWaiting } from './output/write.js';

const everyMs = 200;

const screens = new WeakSet<CommandIo>();

/** Ends all progress lines of a run, because the inspector takes the terminal. */
export const yieldToScreen = (io: CommandIo): void => void screens.add(io);

/**
 * A progress line on stderr that is updated in place and erased at the end. Does nothing without a terminal.
 */
export class ProgressLine {
  readonly #io: CommandIo;
  readonly #isShown: boolean;
  #shownAtMs = Number.NEGATIVE_INFINITY;

  constructor(io: CommandIo) {
    this.#io = io;
    this.#isShown = io.stderr.isTTY === true;
  }

  showBytes(what: string, done: number, all: number): void {
    this.show(`${what} ${byteSize(done)} of ${byteSize(all)}`);
  }

  show(text: string): void {
    this.#io.screen?.showNote(safeText(text));
    const nowMs = this.#io.now();
    if (this.#isShown && !screens.has(this.#io) && nowMs - this.#shownAtMs >= everyMs) {
      this.#shownAtMs = nowMs;
      writeWithoutWaiting(this.#io.stderr, [restartLine, escapeRow(text)]);
    }
  }

  /** Writes a line that stays, in place of any progress line. It is also written without a terminal. */
  announce(line: string): void {
    this.#io.screen?.showNote(safeText(line.trim()));
    if (!screens.has(this.#io)) {
      writeWithoutWaiting(this.#io.stderr, [this.#isShown ? restartLine : '', `${line}\n`]);
    }
  }

  end(): void {
    if (Number.isFinite(this.#shownAtMs)) {
      this.erase();
    }
  }

  /** Also erases a line that another instance has written. */
  erase(): void {
    if (this.#isShown && !screens.has(this.#io)) {
      writeWithoutWaiting(this.#io.stderr, [restartLine]);
    }
  }
}

/** Runs long work that the operator can cancel, and shows its progress. */
export async function withProgress<T>(io: CommandIo, work: (task: Task) => Promise<T>): Promise<T> {
  const progress = new ProgressLine(io);
  try {
    return await work({ signal: io.signal, onProgress: (text) => progress.show(text) });
  } finally {
    progress.end();
  }
}
