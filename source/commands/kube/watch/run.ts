import { setTimeout as sleep } from 'node:timers/promises';
import { rangeEnd, rangeStart } from '../../../base/bytes/byte-string.js';
import { formatPastRevision } from '../../../base/text/format-past-revision.js';
import { safeText } from '../../../base/text/safe-text.js';
import { EtcdError, isTransient } from '../../../etcd/client/errors.js';
import { showAll } from '../../../keyspace/watch/filter.js';
import { findNamespacesOf } from '../../../kubernetes/objects/guess-keys.js';
import type { ObjectRange } from '../../../kubernetes/objects/object-source.js';
import { isOfHelm } from '../../../kubernetes/objects/tables/helm.js';
import { isViewedByWorkload } from '../../../kubernetes/tail/tail-model.js';
import { type FlagValues, type Invocation, parseTextFlag, UsageError } from '../../shared/command.js';
import { findStart, type PastMoment, parseTimeFlag } from '../../shared/moment-flags.js';
import { parseCountFlag } from '../../shared/numbers.js';
import { writeHint } from '../../shared/output/hint.js';
import { createPrinter } from '../../shared/output/printer.js';
import { linesText } from '../../shared/output/write.js';
import { CommandPast } from '../../shared/past.js';
import { printChanges } from '../../watch/watch.js';
import { findRanges, rootOf } from '../get.js';
import { parseFields, parseLabels } from '../get-request.js';
import { type OpenObjects, withDecryptedObjects } from '../open-objects.js';
import { parseTargets, type Targets } from '../targets.js';
import { ChangeSelector, type SelectionRequest } from './change-selector.js';
import type { TailPast } from './replay.js';
import { showWorkloads } from './workloads.js';

const retryMs = 2_000;
/** A script gets an exit code if etcd stays down, and still outlasts a restart of etcd. */
const scriptWaitMs = 60_000;

/** `kube watch`: pods and workloads as a view by workload, anything as a log. It waits for etcd, on a terminal without a limit. */
export async function runKubeWatch(typed: Invocation, words: readonly string[]): Promise<number> {
  const { io, flags } = typed;
  let canRetry = !flags.has('once');
  const untilMs = io.stdout.isTTY === true ? Infinity : io.now() + scriptWaitMs;
  let reported = '';
  const forbidRetry = (): void => {
    canRetry = false;
  };
  for (;;) {
    try {
      return await watchOnce(typed, words, forbidRetry);
    } catch (error) {
      if (!(canRetry && io.now() < untilMs && error instanceof EtcdError && isTransient(error))) {
        throw error;
      }
      await writeHint(
        io,
        error.message === reported ? '' : `interrupted: ${safeText(error.message)} Retrying …\n`,
      );
      reported = error.message;
      await sleep(retryMs, undefined, { signal: io.signal }).catch(() => Promise.reject(error));
    }
  }
}

/** @param forbidRetry is called before changes are printed, which a second attempt would repeat or miss */
async function watchOnce(
  typed: Invocation,
  words: readonly string[],
  forbidRetry: () => void,
): Promise<number> {
  const { operands, isJson } = takeFormat(typed.flags, words);
  const targets = parseTargets(operands.length === 0 ? ['pods'] : operands);
  const labels = parseLabels(typed.flags);
  const fieldText = parseTextFlag(typed.flags, 'field-selector');
  const since = parseSince(typed);
  // Without a namespace, the operator of a master means the cluster: `default` is mostly empty.
  const namespace = typed.flags.has('all-namespaces') ? undefined : parseTextFlag(typed.flags, 'namespace');
  const excluded = (typed.repeated?.get('exclude') ?? [])
    .flatMap((text) => text.split(','))
    .filter((text) => text !== '');
  // The command that resumes a log is made from one value for each flag.
  const flags = excluded.length === 0 ? typed.flags : new Map(typed.flags).set('exclude', excluded.join(','));
  const invocation = { ...typed, flags: withFormat(flags, isJson), operands: ['watch', ...operands] };
  // In the log, `--rev` is where changes begin, and no state to read.
  const present = { ...invocation, flags: new Map([...typed.flags].filter(([name]) => name !== 'rev')) };
  return withDecryptedObjects(
    { ...present, canReadFile: false },
    async (objects) => {
      const { source } = objects;
      // A name without a namespace stands for the objects of that name in all namespaces.
      const found = await findRanges(targets, namespace ?? '', source, invocation);
      const ranges = found.map((range) => ({ ...range, namespace: range.namespace || undefined }));
      const isLog = choosesLog(ranges, typed.flags);
      const unknownNames = await listUnknownPods(objects, targets, ranges, typed.io);
      // A script that waits for the pod db-1 must not get db-10.
      const takesParts = typed.io.stdout.isTTY === true && !isJson && !isLog;
      const nameParts = takesParts ? unknownNames : [];
      const subject = describeSubject(ranges, flags, nameParts);
      const fields =
        fieldText === undefined
          ? undefined
          : new Map(ranges.map(({ kind }) => [kind.kind, parseFields(fieldText, kind)]));
      const selectors = { labels, fields };
      if (!typed.flags.has('once')) {
        const other = isLog ? '' : ', by workload; --log prints each change';
        await writeHint(typed.io, `following ${subject}${other}\n`);
      }
      await writeHint(typed.io, linesText(takesParts ? [] : unknownNames.map(explainExactName)));
      const history = new CommandPast(objects.client, objects.target, typed.io);
      const past = since && (await findPast(since, history, objects, typed));
      const request = { source, ranges, namespace, selectors, past, subject, isJson, excluded, nameParts };
      if (isLog || past !== undefined) {
        forbidRetry();
      }
      return isLog
        ? printLog(objects, invocation, request)
        : history.run(() => showWorkloads(objects, invocation, request));
    },
    rootOf(targets),
  );
}

/** Returns the names after `pods` for which no pod was found. Without a namespace, the search is bounded. */
async function listUnknownPods(
  { client, source }: OpenObjects,
  { form }: Targets,
  ranges: readonly ObjectRange[],
  { signal }: Invocation['io'],
): Promise<readonly string[]> {
  const unknown: string[] = [];
  for (const { kind, namespace, name } of ranges) {
    if (form === 'kinds' && kind.kind === 'Pod' && name !== undefined) {
      const count =
        namespace === undefined
          ? (await findNamespacesOf(client, source.root, { kind, name }, signal)).length
          : await source.count({ kind, namespace, name }, signal);
      unknown.push(...(count === 0 ? [name] : []));
    }
  }
  return unknown;
}

const explainExactName = (name: string): string =>
  safeText(
    `only a pod named exactly "${name}" matches: a part of a name is enough only in the view on a terminal. For the pods of a workload, use deploy/NAME or -l LABELS`,
  );

/** @throws UsageError */
function parseSince({ flags, io }: Invocation): PastMoment | undefined {
  if (flags.has('since') && flags.has('rev')) {
    throw new UsageError('use only one of --rev and --since');
  }
  return parseTimeFlag(flags, 'since', io.now());
}

async function findPast(
  since: PastMoment,
  history: CommandPast,
  { target }: OpenObjects,
  { io }: Invocation,
): Promise<TailPast> {
  const { moment, newest } = await findStart(since, history, io, target);
  await writeHint(io, `since ${formatPastRevision(moment, io.now())}\n`);
  return { client: history.decrypt(), times: history.times, start: moment, newest };
}

/** `-o json`, or `-w json` as for `etcdscope watch`: there the parser finds `-w` and an operand. */
function takeFormat(flags: FlagValues, words: readonly string[]) {
  const operands = words.filter((word) => !flags.has('watch') || word !== 'json');
  const output = parseTextFlag(flags, 'output');
  if (output !== undefined && output !== 'json') {
    throw new UsageError('kube watch prints text or -o json; for other forms use kube get -w');
  }
  return { operands, isJson: output === 'json' || operands.length < words.length };
}

const withFormat = (flags: FlagValues, isJson: boolean): FlagValues =>
  isJson ? new Map([...flags].filter(([name]) => name !== 'watch')).set('output', 'json') : flags;

/** @throws UsageError */
function choosesLog(ranges: readonly ObjectRange[], flags: FlagValues): boolean {
  if (ranges.some(({ kind }) => isOfHelm(kind))) {
    throw new UsageError("kube watch does not follow Helm's releases; use kube get helm -w");
  }
  const isLog =
    (['log', 'rev', 'max-events'] as const).some((name) => flags.has(name)) ||
    !ranges.every(({ kind }) => isViewedByWorkload(kind));
  if (isLog && flags.has('once')) {
    throw new UsageError(
      '--once prints the view of pods and workloads, not a log; end a log with --max-events N',
    );
  }
  return isLog;
}

/** `deployment/web with pods in all namespaces` */
function describeSubject(
  ranges: readonly ObjectRange[],
  flags: FlagValues,
  nameParts: readonly string[],
): string {
  const [selector, fields] = [parseTextFlag(flags, 'selector'), parseTextFlag(flags, 'field-selector')];
  const names = ranges.map(({ kind, name }) =>
    name === undefined
      ? kind.plural
      : kind.kind === 'Pod' && nameParts.includes(name)
        ? `pods named *${name}*`
        : `${kind.singular}/${name}`,
  );
  const hasPods = ranges.some(({ kind }) => kind.kind !== 'Pod' && isViewedByWorkload(kind));
  const namespaced = ranges.find(({ kind }) => kind.isNamespaced);
  const place =
    namespaced?.namespace === undefined ? 'in all namespaces' : `in namespace ${namespaced.namespace}`;
  return safeText(
    [
      ...(flags.has('unhealthy') ? ['unhealthy'] : []),
      names.join(', '),
      ...(selector === undefined ? [] : [`labelled ${selector}`]),
      ...(fields === undefined ? [] : [`where ${fields}`]),
      ...(hasPods ? ['with pods'] : []),
      ...(namespaced === undefined ? [] : [place]),
      ...(flags.has('exclude') ? [`except ${flags.get('exclude')}`] : []),
    ].join(' '),
  );
}

interface LogRequest extends SelectionRequest {
  readonly past: TailPast | undefined;
  readonly isJson: boolean;
}

/** Several kinds share one watch from their first key to their last, so that one revision resumes them in order. */
function printLog(
  { client, target }: OpenObjects,
  invocation: Invocation,
  request: LogRequest,
): Promise<number> {
  const { flags, io } = invocation;
  const selector = new ChangeSelector(request, flags.has('unhealthy'));
  const { bounds } = selector;
  return printChanges(client, target, invocation, {
    range: { key: rangeStart(bounds[0] ?? ''), rangeEnd: rangeEnd(bounds.at(-1) ?? '') },
    startRevision: request.past ? request.past.start.revision + 1 : parseCountFlag(flags, 'rev', 0, 1),
    eventsMax: parseCountFlag(flags, 'max-events', Number.POSITIVE_INFINITY, 1),
    filter: showAll,
    showsSecrets: flags.has('show-secrets'),
    select: (change) => selector.select(change, io.signal),
    command: 'kube',
    printer: createPrinter({ flags, io }, request.isJson ? 'json' : 'simple'),
  });
}
