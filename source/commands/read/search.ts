import { errorMessage } from '../../../node-core/shared/error-message.js';
import { fromBytes, toBytes } from '../../base/bytes/byte-string.js';
import { explainError } from '../../base/errors/explain-error.js';
import { boundTransferHeap } from '../../base/heap-bounds.js';
import { bytesField } from '../../base/text/json-output.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import { keyLine, keyText, safeText } from '../../base/text/safe-text.js';
import { toPrefixRanges } from '../../keyspace/history/replay-revisions.js';
import { createPacedReads } from '../../keyspace/paced-reads.js';
import type { RankedKey } from '../../keyspace/search/best-matches.js';
import {
  describeNotSearched,
  describeSearched,
  summarizeSearch,
} from '../../keyspace/search/describe-search.js';
import { KeySearch, type SearchOptions, type SearchReport } from '../../keyspace/search/key-search.js';
import { keyMatcher, type MatchMode } from '../../keyspace/search/matcher.js';
import { renderForCaller } from '../../messages/caller.js';
import { onExamined } from '../../messages/typed-command.js';
import {
  type Command,
  type CommandIo,
  type FlagValues,
  type Invocation,
  UsageError,
} from '../shared/command.js';
import { withConsistency } from '../shared/consistency.js';
import { fileFlag, identityFlag } from '../shared/file-flag.js';
import { parseKeyOperand } from '../shared/key-range.js';
import { keyringFlags } from '../shared/keyring-flags.js';
import { momentFlags, withMoment } from '../shared/moment-flags.js';
import { explainWrongPath } from '../shared/no-keys.js';
import { parseCountFlag } from '../shared/numbers.js';
import { formatFlag } from '../shared/output/format.js';
import { writeHint } from '../shared/output/hint.js';
import { createPrinter, type JsonFields, type Printer } from '../shared/output/printer.js';
import { linesText } from '../shared/output/write.js';
import { type CommandPast, pastBackupsFlag } from '../shared/past.js';
import { ProgressLine } from '../shared/progress.js';
import { confirmExtent, reportSearchFailure, searchToEnd, unfinishedExitCode } from './run-key-search.js';

const limitDefault = 100;
const notFoundExitCode = 1;

export const searchCommand: Command = withConsistency({
  name: 'search',
  summary: 'find keys by a pattern, or by text in their values',
  operands: 'PATTERN [PREFIX]',
  isListing: () => true,
  flags: [
    {
      name: 'exact',
      type: 'boolean',
      description:
        'find keys that contain PATTERN literally; by default its words match fuzzily, in any order',
    },
    {
      name: 'regex',
      type: 'boolean',
      description: 'PATTERN is a regular expression in Go syntax, such as (?i)web-\\d+$',
    },
    {
      name: 'value',
      type: 'string',
      placeholder: 'TEXT',
      description:
        'find only keys whose stored value (protobuf for Kubernetes) contains TEXT; reads all values',
    },
    {
      name: 'limit',
      type: 'string',
      placeholder: 'N',
      description: `show at most N keys (default ${limitDefault}); the count includes all keys`,
    },
    { name: 'yes', type: 'boolean', description: 'accept the cost of a large search without asking' },
    ...momentFlags,
    pastBackupsFlag,
    { name: 'hex', type: 'boolean', description: 'PREFIX is hexadecimal' },
    formatFlag,
    fileFlag,
    identityFlag,
    ...keyringFlags,
  ],
  exitCodes: [
    { code: 0, meaning: 'a key matches' },
    { code: notFoundExitCode, meaning: 'no key matches, or the search could not start' },
    {
      code: unfinishedExitCode,
      meaning: 'not all keys were searched, or --value could not read some values',
    },
  ],
  examples: {
    'etcdscope search coredns': 'list the best matches first',
    'etcdscope search --exact shop/cart- /registry/pods/':
      'list the keys that contain this text, in byte order',
    "etcdscope search '' /registry/configmaps/ --value 10.96.0.10 --yes":
      'list the ConfigMaps that contain this address',
  },
  run: (invocation) => {
    const options = parseSearchFlags(invocation);
    return withMoment(
      invocation,
      async ({ revision, past, target }) => {
        await explainWrongPath(past.probes, target, { key: toBytes(options.prefix) }, invocation);
        return searchKeys(past, { ...options, revision: revision === 0 ? undefined : revision }, invocation);
      },
      { ranges: toPrefixRanges(options.prefix) },
    ).catch((error: unknown) => reportSearchFailure(error, invocation.io));
  },
});

function parseMatchMode(flags: FlagValues): MatchMode {
  if (flags.has('exact') && flags.has('regex')) {
    throw new UsageError('use only one of --exact and --regex');
  }
  return flags.has('exact') ? 'exact' : flags.has('regex') ? 'regex' : 'fuzzy';
}

function parseSearchFlags({ operands, flags }: Invocation): Omit<SearchOptions, 'revision'> {
  const [pattern = '', prefix = ''] = operands;
  const mode = parseMatchMode(flags);
  const value = flags.get('value');
  if (pattern === '' && (typeof value !== 'string' || value === '')) {
    throw new UsageError('nothing to search for; give a PATTERN or --value TEXT');
  }
  try {
    keyMatcher(mode, pattern);
  } catch (error) {
    throw new UsageError(`PATTERN is not a valid regular expression: ${errorMessage(error)}`);
  }
  return {
    prefix: fromBytes(parseKeyOperand(prefix, flags.has('hex'))),
    mode,
    pattern,
    value: typeof value === 'string' && value !== '' ? Buffer.from(value) : undefined,
    kept: parseCountFlag(flags, 'limit', limitDefault, 1),
  };
}

async function searchKeys(
  past: CommandPast,
  options: SearchOptions,
  invocation: Invocation,
): Promise<number> {
  const { io } = invocation;
  const reads = createPacedReads(past.decrypt(), io);
  const extent = await confirmExtent(options, reads, invocation);
  const job = new KeySearch(options, extent, reads);
  const output = new SearchOutput(options, createPrinter(invocation), io);
  boundTransferHeap();
  const failure = await searchToEnd(job, (found, report) => output.showMatches(found, report), io.signal);
  await output.finish(job, failure, past);
  if (io.signal.aborted) {
    throw failure;
  }
  if (failure !== undefined || job.report.unreadable !== undefined) {
    return unfinishedExitCode;
  }
  return job.report.matchCount > 0 ? 0 : notFoundExitCode;
}

/** Prints the matches: in key order as they are found, or at the end when they are ranked. */
class SearchOutput {
  readonly #options: SearchOptions;
  readonly #printer: Printer;
  readonly #io: CommandIo;
  readonly #line: ProgressLine;
  #printed = 0;

  constructor(options: SearchOptions, printer: Printer, io: CommandIo) {
    this.#options = options;
    this.#printer = printer;
    this.#io = io;
    this.#line = new ProgressLine(io);
  }

  async showMatches(matches: readonly RankedKey[], report: SearchReport): Promise<void> {
    if (this.#options.mode !== 'fuzzy') {
      await this.#print(matches);
    }
    this.#line.show(`${describeSearched(report)}, ${formatCount(report.matchCount, 'match', 'matches')}`);
  }

  async finish(job: KeySearch, failure: unknown, past: CommandPast): Promise<void> {
    this.#line.end();
    if (this.#options.mode === 'fuzzy') {
      await this.#print(job.listRanked());
    }
    const { report } = job;
    const history = failure === undefined ? await past.readJsonFields() : {};
    const summary = { ...summaryJson(report, failure, past.gaps.isEmpty), ...history };
    await this.#printer.printRecords([{ json: () => summary }]);
    await writeHint(this.#io, this.#summary(report, failure));
  }

  async #print(matches: readonly RankedKey[]): Promise<void> {
    const shown = matches.slice(0, this.#options.kept - this.#printed);
    if (shown.length === 0) {
      return;
    }
    this.#printed += shown.length;
    this.#line.end();
    await this.#printer.printRecords(
      shown.map(({ path, score }) => ({
        json: () => ({
          ...bytesField('key', toBytes(path)),
          ...(this.#options.mode === 'fuzzy' ? { score } : {}),
        }),
        text: () => `${(this.#io.stdout.isTTY === true ? keyText : keyLine)(toBytes(path))}\n`,
      })),
    );
  }

  #summary(report: SearchReport, failure: unknown): string {
    const { matchCount, isDone } = report;
    const hidden = matchCount > this.#printed ? `, ${formatNumber(this.#printed)} shown` : '';
    const lines = [`${formatCount(matchCount, 'match', 'matches')}${hidden}: ${summarizeSearch(report)}`];
    if (this.#options.value !== undefined) {
      lines.push('Values were searched in the form that is stored; encrypted ones after decryption.');
    } else if (matchCount === 0) {
      lines.push(
        `Only the names of keys were searched. To search values: ${renderForCaller(onExamined('search', '', '--value', 'TEXT'))}`,
      );
    }
    if (report.unreadable !== undefined) {
      lines.push(`More may match, because ${safeText(report.unreadable.text)}`);
    }
    if (!isDone && failure !== undefined) {
      const reason = this.#io.signal.aborted ? '' : `: ${failureText(failure)}`;
      lines.push(`${describeNotSearched(report)}${reason}`);
    }
    return linesText(lines);
  }
}

const failureText = (failure: unknown): string => safeText(explainError(failure));

function summaryJson(report: SearchReport, failure: unknown, hasAllKeys: boolean): JsonFields {
  const { searched, of, matchCount, revision, shifts, position, isDone, unreadable } = report;
  return {
    matches: matchCount,
    searched,
    of,
    complete: isDone && unreadable === undefined && hasAllKeys,
    ...(unreadable === undefined ? {} : { unreadable: unreadable.count }),
    ...(revision === undefined ? {} : { revision }),
    compactedRevisions: shifts.map(({ key, fromRevision }) => ({
      revision: fromRevision,
      ...bytesField('upTo', toBytes(key)),
    })),
    ...(isDone ? {} : bytesField('stoppedAt', toBytes(position))),
    ...(failure === undefined ? {} : { error: failureText(failure) }),
  };
}
