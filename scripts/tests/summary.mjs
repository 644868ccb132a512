/**
 * Collects the results of several test runs. On a terminal, the last line shows the progress. In a log, a
 * line shows it every half minute. At the end it prints the slowest files, the skipped tests by reason, the failures in full,
 * and one line of counts.
 */
import path from 'node:path';

const logEveryMs = 30_000;
const redrawEveryMs = 500;
const slowestCount = Number(process.env.ETCDSCOPE_SLOWEST ?? 10);

/** Formats a duration as `12:05`. */
export function formatMinutes(ms) {
  const seconds = Math.round(ms / 1_000);
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
}

export class TestSummary {
  #root;
  #filesMax;
  #out = process.stdout;
  #startMs = performance.now();
  #files = new Set();
  #now = '';
  #passed = 0;
  #failures = [];
  #times = [];
  /** Names of skipped tests by reason. */
  #skipped = new Map();
  #timer;

  constructor(root, filesMax) {
    this.#root = root;
    this.#filesMax = filesMax;
    this.#timer = setInterval(() => this.#showProgress(), this.#out.isTTY ? redrawEveryMs : logEveryMs);
  }

  /** Adds an event from `reporter.mjs`, or output of a process. */
  take(event) {
    if (event.type === 'output') {
      // Ink shows the cursor at the end of a process, also after it drew on a terminal of the tests.
      this.print(event.text.replace('\x1b[?25h', ''));
      return;
    }
    if (event.type === 'timed') {
      this.#times.push(event);
      this.#files.add(path.join(this.#root, event.name));
    }
    // A test that a helper defines has the helper's file.
    if (/\.test\.tsx?$/u.test(event.file ?? '')) {
      this.#files.add(event.file);
      this.#now = path.relative(this.#root, event.file);
    }
    if (event.type === 'ended') {
      this.#count(event);
    }
  }

  /** Prints text above the progress line. */
  print(text) {
    this.#out.write(this.#out.isTTY ? `\r\x1b[K${text}` : text);
  }

  end() {
    clearInterval(this.#timer);
    const skips = Array.from(this.#skipped, ([reason, names]) =>
      names.length === 1 ? `skipped: ${names[0]} (${reason})` : `skipped: ${names.length} tests (${reason})`,
    );
    const lines = [
      ...this.#listSlowest(),
      ...skips,
      ...this.#failures.map(({ title, error }) => `\n${title}\n${error}`),
      '',
    ];
    this.print(`${lines.join('\n')}\n${this.#counts()}\n`);
  }

  #listSlowest() {
    const format = (ms) => `${(ms / 1_000).toFixed(1)} s`.padStart(9);
    const rows = this.#times
      .toSorted((one, other) => other.ms - one.ms)
      .slice(0, slowestCount)
      .map(({ name, ms, cpuMs }) => `${format(ms)}${format(cpuMs)}  ${name}`);
    return rows.length === 0 ? [] : ['  elapsed      CPU  slowest files', ...rows];
  }

  #count({ name, file, line, skip, error }) {
    if (error !== undefined) {
      const place = file === undefined ? '' : ` (${path.relative(this.#root, file)}:${line})`;
      const title = `✖ ${name}${place}`;
      this.#failures.push({ title, error });
      this.print(`${title}: ${error.split('\n', 1)}\n`);
    } else if (skip === undefined) {
      this.#passed += 1;
    } else {
      const reason = typeof skip === 'string' && skip !== '' ? skip : 'no reason given';
      this.#skipped.set(reason, [...(this.#skipped.get(reason) ?? []), name]);
    }
  }

  #counts() {
    const skipped = Array.from(this.#skipped.values()).reduce((sum, names) => sum + names.length, 0);
    return `${this.#passed} passed, ${this.#failures.length} failed, ${skipped} skipped`;
  }

  #showProgress() {
    const time = formatMinutes(performance.now() - this.#startMs);
    const tests = this.#passed + this.#failures.length;
    const text = `… ${time}: ${tests} tests done, ${this.#failures.length} of them failed, in file ${this.#files.size} of ${this.#filesMax}`;
    if (this.#out.isTTY) {
      this.print(`${text}, ${this.#now}`.slice(0, this.#out.columns - 1));
    } else {
      this.print(`${text}\n`);
    }
  }
}
