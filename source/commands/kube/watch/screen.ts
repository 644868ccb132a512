import { finishSteps } from '../../../base/steps.js';
import { asciiText, drawsAsciiOnly } from '../../../base/text/ascii-text.js';
import { wrap } from '../../../base/text/cells.js';
import { formatCount } from '../../../base/text/quantities.js';
import type { Row, Span, Tone } from '../../../base/text/row.js';
import { cutRow, span } from '../../../base/text/rows.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import type { TailPicture } from '../../../kubernetes/tail/tail-picture.js';
import type { TailLine } from '../../../kubernetes/tail/workload-lines.js';
import { sumUpWorkloads } from '../../../kubernetes/tail/workload-words.js';
import type { CommandIo } from '../../shared/command.js';
import { linesText, write } from '../../shared/output/write.js';
import { formatForeignWarning } from '../../shared/warn-of-foreign-cluster.js';

const [home, eraseLine, eraseBelow] = ['\x1b[H', '\x1b[2K', '\x1b[J'];

/** SGR codes that can be read on dark and light backgrounds. */
const codes: Partial<Record<Tone, number>> = {
  dim: 2,
  critical: 31,
  ok: 32,
  warning: 35,
  accent: 36,
  changed: 36,
};

/**
 * Redraws the view in place, as `top` does. It sets no mode of the terminal, so nothing has to be restored, and
 * the last frame stays after the end.
 */
export class TailScreen {
  readonly intervalMs = 250;
  readonly #client: Pick<EtcdClient, 'connection'>;
  readonly #io: CommandIo;
  readonly #subject: string;
  readonly #isOnce: boolean;
  #frame: string | undefined;

  /** @param isOnce true to print the whole view below the earlier output */
  constructor(client: Pick<EtcdClient, 'connection'>, io: CommandIo, subject: string, isOnce: boolean) {
    this.#client = client;
    this.#isOnce = isOnce;
    this.#io = io;
    this.#subject = subject;
  }

  async show(picture: TailPicture): Promise<void> {
    const { stdout } = this.#io;
    const isRead = picture.views !== undefined;
    const [columns, height] = [stdout.columns || 80, stdout.rows || 24];
    if (this.#isOnce) {
      const { pinned, lines } = picture.layOut({ columns, rows: Number.POSITIVE_INFINITY });
      return write(stdout, linesText([...pinned, ...lines].map(({ row }) => this.#paint(row))));
    }
    if (!isRead && picture.stream.kind === 'reading' && picture.stream.objects === 0) {
      return;
    }
    // A frame erases the same warning on stderr.
    const { foreign } = this.#client.connection;
    const warning = foreign === undefined ? [] : wrap(formatForeignWarning(foreign), columns);
    // The last row is the cursor's.
    const rows = Math.max(2, height - 3 - warning.length);
    const layout = picture.layOut({ columns, rows });
    const lines = [
      [
        span(this.#subject, 'plain', true),
        span(' · ', 'dim'),
        picture.status,
        span(picture.isLargeRead ? ` · ${picture.cost}` : '', 'dim'),
      ],
      [span(isRead ? `${picture.summary} · Ctrl-C ends` : '', 'dim')],
      ...warning.map((line) => [span(line, 'warning')]),
      ...fitLines([...layout.pinned, ...layout.lines], rows),
    ];
    const frame = lines.map((row) => `${eraseLine}${this.#paint(cutRow(row, columns))}\n`).join('');
    if (frame !== this.#frame) {
      // The first frame moves the earlier output into the scrollback.
      const scroll = this.#frame === undefined ? '\n'.repeat(height - 1) : '';
      this.#frame = frame;
      await write(stdout, `${scroll}${home}${frame}${eraseBelow}`);
    }
  }

  #paint(row: Row): string {
    const { env } = this.#io;
    const paintSpan = ({ text, tone = 'plain', bold }: Span): string => {
      const code = bold === true ? 1 : codes[tone];
      const shown = drawsAsciiOnly(env) ? asciiText(text) : text;
      return code === undefined || env['NO_COLOR'] ? shown : `\x1b[${code}m${shown}\x1b[0m`;
    };
    return row.map(paintSpan).join('');
  }
}

/** The last row sums up the workloads that have no room. */
function fitLines(lines: readonly TailLine[], rows: number): readonly Row[] {
  if (lines.length <= rows) {
    return lines.map(({ row }) => row);
  }
  const shown = lines.slice(0, rows - 1);
  const seen = new Set(shown.map(({ workload }) => workload));
  const hidden = new Set(
    lines.flatMap(({ workload }) => (workload === undefined || seen.has(workload) ? [] : [workload])),
  );
  const rest =
    hidden.size === 0
      ? formatCount(lines.length - shown.length, 'more line')
      : finishSteps(sumUpWorkloads([...hidden], 'more workload'));
  return [...shown.map(({ row }) => row), [span(`… ${rest}`, 'dim')]];
}
