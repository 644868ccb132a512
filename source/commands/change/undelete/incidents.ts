import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { describeLostIncident } from '../../../actions/undelete/describe-incident.js';
import type { MixedIncidents } from '../../../actions/undelete/search-result.js';
import type { IncidentChoice } from '../../../actions/undelete/target.js';
import { toBytes } from '../../../base/bytes/byte-string.js';
import { wrap } from '../../../base/text/cells.js';
import { bytesField } from '../../../base/text/json-output.js';
import { formatCount, formatNumber } from '../../../base/text/quantities.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { definitionResource } from '../../../keyspace/history/timeline/incidents/containers.js';
import type { Incident } from '../../../keyspace/history/timeline/incidents/incident.js';
import { readIncidents } from '../../../keyspace/history/timeline/incidents/read-incidents.js';
import { formatBounds } from '../../../keyspace/history/timeline/time-bounds.js';
import type { IncidentMark } from '../../../keyspace/history/timeline/timeline.js';
import { renderForCaller } from '../../../messages/caller.js';
import type { CommandFlags } from '../../../messages/command-flags.js';
import { commandText } from '../../../messages/command-text.js';
import { describeKubectlTarget } from '../../../messages/kubectl.js';
import { onExamined } from '../../../messages/typed-command.js';
import { boundsJson } from '../../read/timeline/json.js';
import type { FlagSpec, Invocation } from '../../shared/command.js';
import type { ConnectionTarget } from '../../shared/connection.js';
import { keyringFlags } from '../../shared/keyring-flags.js';
import { createPrinter } from '../../shared/output/printer.js';
import { linesText } from '../../shared/output/write.js';
import { addPastFlags } from '../../shared/past.js';
import { repeatArguments } from '../../shared/repeat-arguments.js';
import { withTimelinePorts } from '../../shared/timeline.js';

/** Prints the recent incidents, each with the command that restores it. */
export async function listIncidents(
  client: EtcdClient,
  target: ConnectionTarget,
  invocation: Invocation,
): Promise<number> {
  const { io } = invocation;
  const { marks, extent, ...range } = await withTimelinePorts(client, target, io, readIncidents);
  const flags = addPastFlags(target.commandFlags, invocation.flags);
  const shown = marks.filter(({ isMinor }) => !isMinor);
  const more = marks.length - shown.length;
  const all = commandText(onExamined('timeline', '--limit=0'), flags);
  const { columns = Number.POSITIVE_INFINITY } = io.stdout;
  const notes = [
    ...(marks.length === 0 ? ['No deletion was found.'] : []),
    ...(shown.some(({ incident }) => incident.deletions.some(({ place }) => place !== undefined))
      ? [describeKubectlTarget(flags)]
      : []),
    ...extent,
    'Routine deletions are not listed, such as replaced pods, finished Jobs and expired keys.',
    ...(more === 0 ? [] : [`To also see ${formatCount(more, 'less important incident')}, run:`]),
  ];
  await createPrinter(invocation).print({
    json: () => ({ ...range, incidents: marks.map((mark) => incidentJson(mark, flags)) }),
    text: () =>
      linesText([
        ...shown.flatMap((mark) => formatIncident(mark, flags, columns, io.now())),
        ...wrap(notes.join(' '), columns),
        ...(more === 0 ? [] : [`  ${all}`]),
      ]),
  });
  return 0;
}

function formatIncident(mark: IncidentMark, flags: CommandFlags, columns: number, nowMs: number) {
  const [first = '', ...rest] = wrap(`${formatBounds(mark.time, nowMs, nowMs)}: ${mark.text}`, columns - 2);
  return [first, ...rest.map((line) => `  ${line}`), `  ${suggestRestore(mark.incident, flags)}`, ''];
}

/** These need more than one `kubectl apply`, or should not go into a pipe. `--save` prints their command. */
const savedResources = [definitionResource, 'secrets', 'persistentvolumeclaims', 'persistentvolumes'];

function suggestRestore({ fromRevision, deletions, root }: Incident, flags: CommandFlags): string {
  const format = (...more: readonly string[]): string =>
    commandText(onExamined('undelete', `--incident=${fromRevision}`, ...more), flags);
  const needsFile = deletions.some(
    ({ place, relations }) =>
      savedResources.includes(place?.resource ?? '') || relations?.release !== undefined,
  );
  if (root !== undefined || needsFile) {
    return format(`--save=incident-${fromRevision}.yaml`);
  }
  return deletions.some(({ place }) => place !== undefined) ? `${format()} | kubectl apply -f -` : format();
}

const incidentJson = ({ incident, time, text, facts }: IncidentMark, flags: CommandFlags) => ({
  fromRevision: incident.fromRevision,
  toRevision: incident.toRevision,
  ...boundsJson(time),
  cause: incident.cause,
  text,
  command: suggestRestore(incident, flags),
  atLeast: facts.isAtLeast,
  deleted: incident.deletions.map(({ key, revision }) => ({ ...bytesField('key', toBytes(key)), revision })),
});

/** Older incidents are only counted. */
const choicesMax = 20;

/** Says why the operator has to choose, with a command for each incident and a command for all. */
export function formatChoices(
  { incidents, restored }: MixedIncidents,
  specs: readonly FlagSpec[],
  commandFlags: CommandFlags,
  invocation: Invocation,
): string {
  const formatCommand = (incident: IncidentChoice): string => {
    const flags = new Map(invocation.flags).set('incident', String(incident));
    // `commandText` adds the flags of the keyring.
    const own = specs.filter((spec) => spec.name !== 'dry-run' && !keyringFlags.includes(spec));
    return `  ${commandText(onExamined(...repeatArguments('undelete', own, { ...invocation, flags })), commandFlags)}`;
  };
  const older = incidents.length - choicesMax;
  const reason =
    restored === undefined
      ? `these keys are from ${formatNumber(incidents.length)} incidents, and some deletions may have been intended. Choose one, the newest first:`
      : `the keys of the newest incident exist again: ${describeLostIncident(restored, invocation.io.now())}.\nOlder deletions may have been intended. If you want them back, choose an incident:`;
  const all = older > 0 ? `All of them, with ${formatCount(older, 'older incident')}:` : 'All of them:';
  return [
    reason,
    ...incidents
      .slice(0, choicesMax)
      .flatMap((each) => [
        `${describeLostIncident(each, invocation.io.now())}:`,
        formatCommand(each.fromRevision),
      ]),
    ...(incidents.length > 1 ? [all, formatCommand('all')] : []),
  ].join('\n');
}

/** @throws ExpectedError if no incident begins at the revision */
export async function findIncident(
  revision: number,
  client: EtcdClient,
  target: ConnectionTarget,
  { io }: Invocation,
): Promise<IncidentMark> {
  const { marks, extent, fromRevision } = await withTimelinePorts(client, target, io, (ports) =>
    readIncidents(ports, revision),
  );
  const found = marks.find((mark) => mark.fromRevision === revision);
  if (found !== undefined) {
    return found;
  }
  const around = marks.find(({ incident }) => incident.deletions.some((each) => each.revision === revision));
  const name = `rev ${formatNumber(revision)}`;
  if (around !== undefined) {
    throw new ExpectedError(
      `${name} is part of an incident that began earlier: ${around.text}; use --incident=${around.fromRevision}`,
    );
  }
  throw new ExpectedError(
    revision < fromRevision
      ? `${name} is older than the history; a snapshot may have the keys: ${renderForCaller(onExamined('undelete', '--file', 'SNAPSHOT'))}. ${extent.join(' ')}`
      : `no incident begins at ${name}; ${renderForCaller(onExamined('undelete'))} lists the incidents`,
  );
}
