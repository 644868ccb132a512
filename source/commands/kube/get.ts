import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { byteSize, formatCount, formatNumber } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { GapTally } from '../../keyspace/history/log/gap-tally.js';
import { isSecretKind, maskSecrets } from '../../kubernetes/codec/mask.js';
import { UnreadableTally } from '../../kubernetes/codec/unreadable-tally.js';
import { KindCatalog } from '../../kubernetes/objects/catalog.js';
import { explainStoredForm } from '../../kubernetes/objects/conversion.js';
import type { ObjectRange, ObjectSource } from '../../kubernetes/objects/object-source.js';
import { readCatalog } from '../../kubernetes/objects/read-catalog.js';
import { helmRevisions } from '../../kubernetes/objects/tables/helm.js';
import { networkPluginCatalog } from '../../kubernetes/objects/tables/network-plugins.js';
import { describeKubectlTarget } from '../../messages/kubectl.js';
import { confirmCost } from '../shared/ask-line.js';
import { type Invocation, UsageError } from '../shared/command.js';
import type { ConnectionTarget } from '../shared/connection.js';
import { writeHint } from '../shared/output/hint.js';
import { maskedHint } from '../shared/output/stored-value.js';
import { linesText } from '../shared/output/write.js';
import { type GetRequest, parseGetRequest, planReading } from './get-request.js';
import { withDecryptedObjects } from './open-objects.js';
import { addKubeFlags, formatRollback, isOneObject } from './past/object-command.js';
import { createPrinter, type ObjectPrinter, writePrinted } from './printers.js';
import {
  describeUnchecked,
  type ReadObject,
  type ReadPage,
  readPages,
  unreadableExitCode,
} from './read-objects.js';
import { sortObjects } from './sort-objects.js';
import { areBuiltIn, areOfNetworkPlugins, resolveTargets, type Targets, toKeyScope } from './targets.js';
import { watchObjects } from './watch-objects.js';

/** Larger kinds are read only after a confirmation. */
const unconfirmedObjectsMax = 100_000;

/** `kube get`: rows or objects as `kubectl get` prints them. */
export async function runGet(invocation: Invocation, operands: readonly string[]): Promise<number> {
  const request = parseGetRequest(invocation, operands);
  const isWatch = invocation.flags.has('watch');
  if (isWatch && (invocation.flags.has('at') || invocation.flags.has('rev'))) {
    throw new UsageError('-w follows the present; leave out --at and --rev');
  }
  return withDecryptedObjects(
    invocation,
    async ({ source, past, target }) => {
      const ranges = await findRanges(request.targets, request.namespace, source, invocation);
      const otherStores = listOtherStores(ranges, target);
      await writeHint(invocation.io, linesText(otherStores));
      const [range] = ranges;
      if (isWatch) {
        if (range === undefined || ranges.length > 1) {
          throw new UsageError('-w follows one kind, or one object');
        }
        return watchObjects(invocation, request, source, range);
      }
      const code = await new Listing(invocation, request, source, past.gaps).print(
        ranges,
        otherStores.length > 0,
      );
      const isManifest = ['yaml', 'json'].includes(request.print.output.kind) && source.root !== '';
      if (isManifest && source.revision !== undefined && ranges.length === 1 && isOneObject(range)) {
        const command = formatRollback(range, source.revision, addKubeFlags(target.commandFlags, invocation));
        await writeHint(
          invocation.io,
          `kubectl refuses this old resourceVersion.\n${describeKubectlTarget(target.commandFlags)}\nTo roll back, run:\n  ${command}\n`,
        );
      }
      return code;
    },
    rootOf(request.targets),
    toKeyScope(request.targets, new KindCatalog()),
  );
}

/** Network plugins have prefixes of their own. Undefined when the registry has to be found. */
export const rootOf = (targets: Targets): '' | undefined => (areOfNetworkPlugins(targets) ? '' : undefined);

/** Reads the definitions of custom kinds, but only when a kind is not built in. */
export async function findRanges(
  targets: Targets,
  namespace: string | undefined,
  source: ObjectSource,
  { io }: Invocation,
): Promise<readonly ObjectRange[]> {
  if (areOfNetworkPlugins(targets)) {
    return resolveTargets(targets, networkPluginCatalog, namespace);
  }
  const builtIn = new KindCatalog();
  const catalog = areBuiltIn(targets, builtIn) ? builtIn : await readCatalog(source, io.signal);
  const ranges = resolveTargets(targets, catalog, namespace);
  await writeHint(
    io,
    catalog.gap === undefined ? '' : `Kinds may be missing, because ${safeText(catalog.gap)}\n`,
  );
  return ranges;
}

/** Says how to read each kind that `--etcd-servers-overrides` sends to another etcd. */
export function listOtherStores(
  ranges: readonly ObjectRange[],
  { flagsByResource }: ConnectionTarget,
): readonly string[] {
  return [...new Set(ranges.map(({ kind }) => kind))].flatMap(({ group, plural }) => {
    const flags = flagsByResource?.get(group === '' ? plural : `${group}/${plural}`);
    return flags === undefined
      ? []
      : safeText(`The API server keeps ${plural} in another etcd. To read them, add: ${flags}`);
  });
}

/** Objects of one range, with their first page read ahead. */
interface Reading {
  readonly range: ObjectRange;
  readonly first: ReadPage | undefined;
  readonly rest: AsyncIterator<ReadPage, void>;
}

/** One run of the command without `-w`. */
class Listing {
  readonly #invocation: Invocation;
  readonly #request: GetRequest;
  readonly #source: ObjectSource;
  readonly #gaps: GapTally;
  readonly #problems = new Map<string, number>();
  readonly #unchecked = new UnreadableTally();
  readonly #storedForms = new Set<string>();
  readonly #unsorted: ReadObject[] = [];
  #printed = 0;
  #hasSecrets = false;

  constructor(invocation: Invocation, request: GetRequest, source: ObjectSource, gaps: GapTally) {
    this.#gaps = gaps;
    this.#invocation = invocation;
    this.#request = request;
    this.#source = source;
  }

  /** @param isElsewhere true if another etcd has some of the kinds, so that an empty list proves nothing */
  async print(ranges: readonly ObjectRange[], isElsewhere: boolean): Promise<number> {
    const { flags, io } = this.#invocation;
    const { print, sortBy } = this.#request;
    const isOne = ranges.length === 1 && ranges[0]?.name !== undefined && ranges[0].kind !== helmRevisions;
    const arrangement = isOne ? 'one' : 'list';
    const reader = createPrinter(print, arrangement, false);
    const readings = await Promise.all(ranges.map((range) => this.#open(range, reader)));
    const missing = readings.filter(({ range, first }) => range.name !== undefined && !first?.read);
    const found = readings.filter((reading) => !missing.includes(reading));
    const printer = createPrinter(print, arrangement, hasSeveralKinds(found));
    for (const reading of found) {
      await this.#readAll(reading, printer);
    }
    if (sortBy !== undefined) {
      await this.#print(sortObjects(this.#unsorted, sortBy.find), printer);
    }
    const ignoresMissing = flags.has('ignore-not-found');
    const reportsEmpty = missing.length === 0 && !ignoresMissing;
    await writePrinted(io.stdout, printer, this.#printed === 0 && !reportsEmpty ? '' : this.#endOf(printer));
    await this.#report(ranges, reportsEmpty && !isElsewhere);
    if (missing.length > 0 && !ignoresMissing) {
      throw new ExpectedError(missing.map(({ range }) => describeMissing(range)).join('; '));
    }
    // A row says `<unreadable>`. A document only lacks its fields, and a script would take it for the object.
    const lacksFields = this.#problems.size > 0 && !this.#isSummary;
    return this.#unchecked.count > 0 || lacksFields ? unreadableExitCode : 0;
  }

  get #isSummary(): boolean {
    const { kind } = this.#request.print.output;
    return kind === 'table' || kind === 'name';
  }

  async #open(range: ObjectRange, printer: ObjectPrinter): Promise<Reading> {
    const { selection, selectors } = planReading(this.#request, range.kind, printer);
    const { signal } = this.#invocation.io;
    const rest = readPages(this.#source, range, selection, selectors, this.#unchecked, signal);
    const first = await rest.next();
    return { range, first: first.done === true ? undefined : first.value, rest };
  }

  async #readAll({ range, first, rest }: Reading, printer: ObjectPrinter): Promise<void> {
    if (first === undefined) {
      return;
    }
    await this.#confirmCost(range, first);
    await this.#take(first, printer);
    for (let next = await rest.next(); next.done !== true; next = await rest.next()) {
      await this.#take(next.value, printer);
    }
  }

  async #confirmCost({ kind }: ObjectRange, { total = 0, read, bytes }: ReadPage): Promise<void> {
    if (total > unconfirmedObjectsMax) {
      const { flags, io } = this.#invocation;
      const size = byteSize(Math.round((bytes / Math.max(1, read)) * total));
      const cost = `there are ${formatNumber(total)} ${kind.plural}, about ${size}: etcd has to read and send all of them`;
      await confirmCost(cost, flags.has('yes'), io);
    }
  }

  async #take({ objects }: ReadPage, printer: ObjectPrinter): Promise<void> {
    if (this.#request.sortBy === undefined) {
      await this.#print(objects, printer);
    } else {
      this.#unsorted.push(...objects);
    }
  }

  async #print(objects: readonly ReadObject[], printer: ObjectPrinter): Promise<void> {
    for (const { kind, object, problem } of objects) {
      const form = object && explainStoredForm(kind, object.tree);
      if (form !== undefined) {
        this.#storedForms.add(safeText(form));
      }
      this.#hasSecrets ||=
        isSecretKind(kind.kind) ||
        (!this.#isSummary && object !== undefined && maskSecrets(object) !== object);
      if (problem !== undefined) {
        const what = `${kind.plural}: ${problem}`;
        this.#problems.set(what, (this.#problems.get(what) ?? 0) + 1);
      }
    }
    this.#printed += objects.length;
    await writePrinted(this.#invocation.io.stdout, printer, printer.print(objects));
  }

  #endOf(printer: ObjectPrinter): string {
    return this.#printed === 0 && this.#isSummary ? '' : printer.end();
  }

  /** Prints remarks for the operator, apart from the output. */
  async #report(ranges: readonly ObjectRange[], reportsEmpty: boolean): Promise<void> {
    const { output, showsSecrets } = this.#request.print;
    const isPartial = this.#unchecked.count > 0;
    const isEmpty = this.#printed === 0 && reportsEmpty && !isPartial && this.#gaps.isEmpty;
    const lines = [
      ...(isPartial ? [describeUnchecked(this.#unchecked)] : []),
      ...[...this.#problems].map(([what, count]) => `${safeText(what)} (${formatCount(count, 'object')})`),
      ...this.#storedForms,
      ...(this.#hasSecrets && !this.#isSummary && !showsSecrets ? [maskedHint] : []),
      ...(isEmpty && output.kind === 'table' ? [describeNothing(ranges)] : []),
    ];
    await writeHint(this.#invocation.io, linesText(lines));
  }
}

/** Rows name their kind when there are several, as far as the first pages tell. */
function hasSeveralKinds(readings: readonly Reading[]): boolean {
  const kinds = readings.filter(({ first }) => first !== undefined && first.objects.length > 0);
  return new Set(kinds.map(({ range }) => range.kind)).size > 1;
}

export function describeMissing({ kind, namespace, name = '' }: ObjectRange): string {
  const place = namespace === undefined ? '' : ` in namespace ${safeText(namespace)}`;
  const plural = kind.group === '' ? kind.plural : `${kind.plural}.${kind.group}`;
  return `${plural} ${safeText(JSON.stringify(name))} not found${place}`;
}

function describeNothing(ranges: readonly ObjectRange[]): string {
  const namespace = ranges.every((range) => range.namespace !== undefined) ? ranges[0]?.namespace : undefined;
  return namespace === undefined
    ? 'No resources found'
    : `No resources found in ${safeText(namespace)} namespace.`;
}
