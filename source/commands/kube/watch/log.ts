import { rangeEnd, rangeStart } from '../../../base/bytes/byte-string.js';
import { showAll } from '../../../keyspace/watch/filter.js';
import type { Invocation } from '../../shared/command.js';
import { parseCountFlag } from '../../shared/numbers.js';
import { createPrinter } from '../../shared/output/printer.js';
import { printChanges } from '../../watch/watch.js';
import type { OpenObjects } from '../open-objects.js';
import { ChangeSelector, type SelectionRequest } from './change-selector.js';
import type { TailPast } from './replay.js';

interface LogRequest extends SelectionRequest {
  readonly past: TailPast | undefined;
  readonly isJson: boolean;
}

/** Several kinds share one watch from their first key to their last, so that one revision resumes them in order. */
export function printLog(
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
