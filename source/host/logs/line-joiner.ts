import { type LogLine, parseObject, parseTime } from './log.js';

/** A longer line is split, so that a program that writes no line ends cannot fill the memory. */
export const lineBytesMax = 1024 * 1024;

/**
 * Removes the envelopes of the CRI and of Docker, and joins continued lines. Runtimes cut lines at 16 KiB, for each
 * stream apart, and also inside a character. So all texts are Latin-1, one character a byte, until their line is whole.
 */
export class LineJoiner {
  readonly #begun = new Map<string, LogLine>();

  /** Takes one line of a file. Returns the line that it completes. */
  add(raw: string): LogLine | undefined {
    // A power cut leaves zeros at the end of a file, and the next line is appended to them.
    const { stream, isPartial, text, atMs } = unwrap(raw.replaceAll('\0', ''));
    const line = { text: (this.#begun.get(stream)?.text ?? '') + text, atMs };
    this.#begun.delete(stream);
    if (isPartial && line.text.length < lineBytesMax) {
      this.#begun.set(stream, line);
      return undefined;
    }
    return decodeLine(line);
  }

  /** Returns the lines that have no end. */
  flush(): readonly LogLine[] {
    const lines = [...this.#begun.values()].map(decodeLine);
    this.#begun.clear();
    return lines;
  }
}

const decode = (bytes: string): string => Buffer.from(bytes, 'latin1').toString();

const decodeLine = ({ text, atMs }: LogLine): LogLine => ({
  text: decode(text).replace(/^\uFEFF|\r$/gu, ''),
  atMs,
});

interface Piece extends LogLine {
  readonly stream: string;
  readonly isPartial: boolean;
}

function unwrap(raw: string): Piece {
  // `2026-12-22T21:25:30.6Z stderr F TEXT`
  const [envelope, time, stream, tag] = /^(\S{20,40}) (stdout|stderr) ([FP])(?: |$)/u.exec(raw) ?? [];
  if (envelope !== undefined && stream !== undefined) {
    return { stream, isPartial: tag === 'P', text: raw.slice(envelope.length), atMs: parseTime(time) };
  }
  const docker = raw.startsWith('{"log":') ? parseObject(decode(raw)) : undefined;
  const text = docker?.['log'];
  return typeof text === 'string'
    ? {
        stream: docker?.['stream'] === 'stdout' ? 'stdout' : 'stderr',
        isPartial: !text.endsWith('\n'),
        text: Buffer.from(text.replace(/\n$/u, '')).toString('latin1'),
        atMs: parseTime(docker?.['time']),
      }
    : { stream: '', isPartial: false, text: raw, atMs: undefined };
}
