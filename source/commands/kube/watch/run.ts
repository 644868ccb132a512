import { safeText } from '../../../base/text/safe-text.js';
import type { ObjectRange } from '../../../kubernetes/objects/object-source.js';
import { isOfHelm } from '../../../kubernetes/objects/tables/helm.js';
import { isViewedByWorkload } from '../../../kubernetes/tail/tail-model.js';
import { type FlagValues, type Invocation, UsageError } from '../../shared/command.js';
import { write } from '../../shared/output/write.js';
import { parseTextFlag } from '../../shared/text-flag.js';
import { findRanges, rootOf } from '../get.js';
import { parseLabels } from '../get-request.js';
import { withDecryptedObjects } from '../open-objects.js';
import { parseTargets } from '../targets.js';
import { printLog } from './log.js';
import { showWorkloads } from './workloads.js';

/** `kube watch`: pods and workloads as a view by workload, anything as a log. */
export async function runKubeWatch(typed: Invocation, words: readonly string[]): Promise<number> {
  const { operands, isJson } = takeFormat(typed.flags, words);
  const targets = parseTargets(operands.length === 0 ? ['pods'] : operands);
  const labels = parseLabels(typed.flags);
  // Without a namespace, the operator of a master means the cluster: `default` is mostly empty.
  const namespace = typed.flags.has('all-namespaces') ? undefined : parseTextFlag(typed.flags, 'namespace');
  const invocation = { ...typed, flags: withFormat(typed.flags, isJson), operands: ['watch', ...operands] };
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
      const subject = describeSubject(ranges, parseTextFlag(typed.flags, 'selector'));
      if (!typed.flags.has('once')) {
        const other = isLog ? '' : ', by workload; --log prints each change';
        await write(typed.io.stderr, `following ${subject}${other}\n`);
      }
      return isLog
        ? printLog(objects, invocation, {
            root: source.root,
            ranges,
            labels,
            isJson,
          })
        : showWorkloads(invocation, { source, ranges, namespace, labels, subject, isJson });
    },
    rootOf(targets),
  );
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
function describeSubject(ranges: readonly ObjectRange[], selector: string | undefined): string {
  const names = ranges.map(({ kind, name }) =>
    name === undefined ? kind.plural : `${kind.singular}/${name}`,
  );
  const hasPods = ranges.some(({ kind }) => kind.kind !== 'Pod' && isViewedByWorkload(kind));
  const namespaced = ranges.find(({ kind }) => kind.isNamespaced);
  const place =
    namespaced?.namespace === undefined ? 'in all namespaces' : `in namespace ${namespaced.namespace}`;
  return safeText(
    [
      names.join(', '),
      ...(selector === undefined ? [] : [`labelled ${selector}`]),
      ...(hasPods ? ['with pods'] : []),
      ...(namespaced === undefined ? [] : [place]),
    ].join(' '),
  );
}
