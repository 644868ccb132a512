import { Readable, Writable } from 'node:stream';
import type { RunRepair } from '../../../actions/repair/screen.js';
import { currentRun, startRun } from '../../../base/current-run.js';
import { explainError } from '../../../base/errors/explain-error.js';
import type { Invocation } from '../../shared/command.js';
import { write } from '../../shared/output/write.js';

const createSink = (onText: (text: string) => void = () => {}): Writable =>
  new Writable({
    write(chunk, _encoding, done) {
      onText(String(chunk));
      done();
    },
  });

/** Runs the command `repair` for the inspector, in this process. None of its output reaches the terminal meanwhile. */
export class ScreenRepairs {
  readonly #invocation: Pick<Invocation, 'io' | 'runInstead'>;
  #last: Promise<unknown> = Promise.resolve();
  #isChanging = false;
  /** The output of the last confirmed repair, unless it has succeeded. */
  #report = '';

  constructor(invocation: Pick<Invocation, 'io' | 'runInstead'>) {
    this.#invocation = invocation;
  }

  /** A run waits for the previous run, which may still hold the lock although it was cancelled. */
  readonly run: RunRepair = (...request) => {
    const running = this.#last.then(() => this.#runCommand(...request));
    this.#last = running.catch(() => undefined);
    return running;
  };

  /** Call it once the terminal is restored. Waits for the current step, and prints what a repair has left undone. */
  async finish(): Promise<void> {
    const print = (text: string) => write(this.#invocation.io.stderr, text).catch(() => undefined);
    if (this.#isChanging) {
      await Promise.all([print('Waiting for the current step of the repair …\n'), this.#last]);
    }
    await print(this.#report);
  }

  async #runCommand(...[flags, screen, signal]: Parameters<RunRepair>): Promise<void> {
    signal.throwIfAborted();
    const { io, runInstead } = this.#invocation;
    let output = '';
    const askName = async (): Promise<string> => {
      const name = await screen.askName();
      [this.#isChanging, this.#report, output] = [true, '', ''];
      return name;
    };
    const stdout = createSink((text) => {
      output += text;
    });
    const streams = { stdin: Readable.from([]), stdout, stderr: createSink() };
    const own = { ...streams, env: io.env, now: io.now, signal, screen: { ...screen, askName } };
    try {
      // A run of its own shares no cached observation with the inspector.
      await startRun(currentRun(), () => runInstead?.(['repair', ...flags], own));
    } catch (error) {
      if (this.#isChanging && output !== '') {
        this.#report = `The last repair has ended with: ${explainError(error)}\n${output}`;
      }
      throw error;
    } finally {
      this.#isChanging = false;
    }
  }
}
