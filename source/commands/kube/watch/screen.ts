import { isDeepStrictEqual } from 'node:util';
import { finishSteps } from '../../../base/steps.js';
import { asciiText, drawsAsciiOnly } from '../../../base/text/ascii-text.js';
import { wrap } from '../../../base/text/cells.js';
import { formatCount } from '../../../base/text/quantities.js';
import type { Row, Span, Tone } from '../../../base/text/row.js';
import { cutRow, span } from '../../../base/text/rows.js';
import { escapeRow } from '../../../base/text/safe-text.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { describeReach, drawPodChanges, headingRow } from '../../../keyspace/watch/rows/pod-changes.js';
import type { TailPicture } from '../../../kubernetes/tail/tail-picture.js';
import type { TailLine } from '../../../kubernetes/tail/workload-lines.js';
import { sumUpWorkloads } from '../../../kubernetes/tail/workload-words.js';
import type { CommandIo } from '../../shared/command.js';
import { type Control, type Piece, write } from '../../shared/output/write.js';
import { formatForeignWarning } from '../../shared/warn-of-foreign-cluster.js';
import type { TailChanges } from './changes.js';

const home: Control = { control: '\x1b[H' };
const eraseLine: Control = { control: '\x1b[2K' };
const eraseBelow: Control = { control: '\x1b[J' };

/** SGR codes that can be read on dark and light backgrounds. */
const codes: Partial<Record<Tone, number>> = {
  dim: 2,
  critical: 31,
  removed: 31,
  ok: 32,
  added: 32,
  warning: 35,
  accent: 36,
  changed: 36,
};

interface Subject {
  /** The words for what is followed. */
  readonly subject: string;
  readonly namespace: string | undefined;
}

/** A lower screen has only the workloads. */
const splitRowsMin = 10;
const workloadShare = 0.6;

/**
 * Redraws the view in place, as `top` does. It sets no mode of the terminal, so nothing has to be restored, and
 * the last frame stays after the end.
 */
export class TailScreen {
  readonly intervalMs = 250;
  readonly #client: Pick<EtcdClient, 'connection'>;
  readonly #io: CommandIo;
  readonly #subject: Subject;
  readonly #changes: TailChanges | undefined;
  /** The most lines that the workloads have had. Their part never shrinks, so that the changes stay in place. */
  #linesMax = 0;
  #frame: readonly Piece[] | undefined;

  /** @param changes undefined to print the whole view once, below the earlier output */
  constructor(
    client: Pick<EtcdClient, 'connection'>,
    io: CommandIo,
    subject: Subject,
    changes: TailChanges | undefined,
  ) {
    this.#client = client;
    this.#changes = changes;
    this.#io = io;
    this.#subject = subject;
  }

  async show(picture: TailPicture): Promise<void> {
    const { stdout } = this.#io;
    const isRead = picture.views !== undefined;
    const [columns, height] = [stdout.columns || 80, stdout.rows || 24];
    if (this.#changes === undefined) {
      const { pinned, lines } = picture.layOut({ columns, rows: Number.POSITIVE_INFINITY });
      return write(
        stdout,
        [...pinned, ...lines].flatMap(({ row }) => this.#paintLine(row)),
      );
    }
    if (!isRead && picture.stream.kind === 'reading' && picture.stream.objects === 0) {
      return;
    }
    // A frame erases the same warning on stderr.
    const { foreign } = this.#client.connection;
    const warning = foreign === undefined ? [] : wrap(formatForeignWarning(foreign), columns);
    // The last row is the cursor's.
    const rows = Math.max(2, height - 3 - warning.length);
    const upperMax = rows < splitRowsMin ? rows : Math.ceil(rows * workloadShare);
    const layout = picture.layOut({ columns, rows: upperMax });
    const workloads = fitLines([...layout.pinned, ...layout.lines], upperMax);
    this.#linesMax = Math.max(this.#linesMax, workloads.length);
    const upper = Math.min(upperMax, this.#linesMax + 1);
    const hasChanges = isRead && rows >= splitRowsMin;
    const lines = [
      [
        span(this.#subject.subject, 'plain', true),
        span(' · ', 'dim'),
        picture.status,
        span(picture.isLargeRead ? ` · ${picture.cost}` : '', 'dim'),
      ],
      [span(isRead ? `${picture.summary} · Ctrl-C ends` : '', 'dim')],
      ...warning.map((line) => [span(line, 'warning')]),
      ...Array.from({ length: hasChanges ? upper : workloads.length }, (_, at) => workloads[at] ?? []),
      ...(hasChanges ? this.#drawChanges(this.#changes, rows - upper, columns) : []),
    ];
    const frame = lines.flatMap((row) => [eraseLine, ...this.#paintLine(cutRow(row, columns))]);
    if (!isDeepStrictEqual(frame, this.#frame)) {
      // The first frame moves the earlier output into the scrollback.
      const scroll = this.#frame === undefined ? '\n'.repeat(height - 1) : '';
      this.#frame = frame;
      await write(stdout, [scroll, home, ...frame, eraseBelow]);
    }
  }

  #drawChanges({ entries, routines, hasPast }: TailChanges, rows: number, columns: number): readonly Row[] {
    const reach = hasPast ? describeReach(entries[0]) : 'reading earlier changes';
    const { namespace } = this.#subject;
    const namespaces = namespace === undefined ? [] : [namespace];
    return [
      headingRow('Changes', [span(reach, 'dim'), span('newest last', 'dim')], columns),
      ...drawPodChanges(entries, { namespaces }, rows - 1, columns, routines),
    ];
  }

  #paintLine(row: Row): readonly Piece[] {
    const { env } = this.#io;
    const paintSpan = ({ text, tone = 'plain', bold }: Span): readonly Piece[] => {
      const code = bold === true ? 1 : codes[tone];
      const shown = drawsAsciiOnly(env) ? asciiText(escapeRow(text)) : escapeRow(text);
      return code === undefined || env['NO_COLOR']
        ? [shown]
        : [{ control: `\x1b[${code}m` }, shown, { control: '\x1b[0m' }];
    };
    return [...row.flatMap(paintSpan), '\n'];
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
