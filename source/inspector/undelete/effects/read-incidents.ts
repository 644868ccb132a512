import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import type { UndeleteTarget } from '../../../actions/undelete/target.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { formatCount, formatNumber } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { Incident } from '../../../keyspace/history/timeline/incidents/incident.js';
import {
  type IncidentList,
  readIncidents,
} from '../../../keyspace/history/timeline/incidents/read-incidents.js';
import type { Services } from '../../effects/services.js';
import { getListingPorts } from '../../keys/effects/run.js';
import { toIncidentChoice } from '../choices.js';
import type { UndeleteEvent } from '../reduce.js';

export function readSessionIncidents(services: Services, signal: AbortSignal): Promise<IncidentList> {
  const { client, openHistory, openKeyring, registryRoot } = services;
  const ports = { client, openHistory, openKeyring, registryRoot, signal, reads: getListingPorts(services) };
  return readIncidents({ ...ports, apiServerName: undefined, isFile: false });
}

/** @throws ExpectedError if the history no longer has the incident */
export async function readWholeIncident(
  { fromRevision }: Incident,
  services: Services,
  signal: AbortSignal,
): Promise<UndeleteTarget> {
  const { marks } = await readSessionIncidents(services, signal);
  const whole = marks.find((mark) => mark.fromRevision <= fromRevision && fromRevision <= mark.toRevision);
  if (whole === undefined) {
    throw new ExpectedError(
      `The history no longer lists the keys of the incident at rev ${formatNumber(fromRevision)}: restore their prefix instead.`,
    );
  }
  return { kind: 'incident', incident: whole.incident };
}

/** Adds the recent incidents to the choices, or says why they cannot be read. */
export async function offerIncidents(
  services: Services,
  signal: AbortSignal,
  dispatch: (event: UndeleteEvent) => void,
): Promise<void> {
  const offer = await readSessionIncidents(services, signal).then(
    ({ marks, extent }) => {
      const shown = marks.filter(({ isMinor }) => !isMinor);
      const more = marks.length - shown.length;
      const notes = [
        ...(marks.length === 0 ? ['None was found.'] : []),
        ...(more === 0 ? [] : [`The timeline (t) has ${formatCount(more, 'less important incident')}.`]),
        ...extent,
      ];
      return {
        choices: shown.map((mark) => toIncidentChoice(mark, services.nowMs())),
        note: notes.join(' '),
      };
    },
    (error: unknown) => ({ choices: [], note: safeText(explainError(error)) }),
  );
  if (!signal.aborted) {
    dispatch({ type: 'incidents-read', ...offer });
  }
}
