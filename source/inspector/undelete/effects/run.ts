/** Looks for deleted keys, and saves, copies or plans to write them. */

import { findClusterBackups } from '../../../actions/rescue/find-backups.js';
import { applyCommand, printObjects } from '../../../actions/undelete/apply-file.js';
import { labelObjects } from '../../../actions/undelete/deletion-times.js';
import { createUndeletePorts } from '../../../actions/undelete/ports.js';
import { prepareUndelete } from '../../../actions/undelete/prepare-undelete.js';
import { searchDeleted } from '../../../actions/undelete/search.js';
import type { FoundDeletion } from '../../../actions/undelete/search-result.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { safeText } from '../../../base/text/safe-text.js';
import { writeCallerFile } from '../../../etcd/files/caller-file.js';
import { isAbridged } from '../../../keyspace/history/timeline/incidents/incident.js';
import { findSudo } from '../../../local/find-sudo.js';
import { createKeysPorts } from '../../actions/effects/keys-ports.js';
import { checkPlanned } from '../../effects/check-planned.js';
import type { Services } from '../../effects/services.js';
import { resolveUserPath } from '../../effects/user-path.js';
import { getListingPorts } from '../../keys/effects/run.js';
import type { RunEffect } from '../../state/step.js';
import { clipboardBytesMax } from '../../ui/clipboard.js';
import { splitChoice } from '../choices.js';
import type { UndeleteEffect, UndeleteEvent } from '../reduce.js';

type Dispatch = (event: UndeleteEvent) => void;

/** The search of each session. The next search, or the operator, stops it. */
const searches = new WeakMap<Services, AbortController>();

function restartSearch(services: Services): AbortSignal {
  searches.get(services)?.abort();
  const stop = new AbortController();
  searches.set(services, stop);
  return AbortSignal.any([stop.signal, services.signal]);
}

export const runUndeleteEffect: RunEffect<UndeleteEffect, UndeleteEvent, Services> = (
  effect,
  services,
  dispatch,
) => {
  switch (effect.type) {
    case 'find-deleted':
      void findDeleted(effect, services, dispatch);
      return;
    case 'read-incidents': {
      const signal = restartSearch(services);
      void import('./read-incidents.js').then(({ offerIncidents }) =>
        offerIncidents(services, signal, dispatch),
      );
      return;
    }
    case 'stop-search':
      searches.get(services)?.abort();
      return;
    case 'save-objects':
      void saveObjects(effect, services, dispatch);
      return;
    case 'copy-objects':
      copyObjects(effect.deletion, dispatch);
      return;
    case 'plan-keys':
      void planKeys(effect, services, dispatch);
  }
};

const options = { withNeedless: false };

async function findDeleted(
  { choice, isAgreed }: Extract<UndeleteEffect, { type: 'find-deleted' }>,
  services: Services,
  dispatch: Dispatch,
): Promise<void> {
  const signal = restartSearch(services);
  const onProgress = (progress: string) => dispatch({ type: 'search-progressed', choice, progress });
  const stored = { client: services.client, reads: getListingPorts(services), signal, onProgress };
  const ports = createUndeletePorts(stored, services.openKeyring);
  const { client, openKeyring, openHistory, environment, fetcher } = services;
  const findBackups = () => findClusterBackups(client, undefined, { environment, signal, fetcher });
  const readIncidents = async () =>
    (await import('./read-incidents.js')).readSessionIncidents(services, signal);
  try {
    const { target } = choice;
    const found = await searchDeleted(
      {
        target:
          target.kind === 'incident' && isAbridged(target.incident)
            ? await (await import('./read-incidents.js')).readWholeIncident(target.incident, services, signal)
            : target,
        revision: choice.revision,
        isAgreed,
        findsExpiring: services.isFile !== true,
        ...options,
      },
      { source: ports, older: { client, openKeyring, openHistory, findBackups, fetcher }, readIncidents },
    );
    switch (found.kind) {
      case 'found':
        dispatch({ type: 'keys-found', choice, deletion: found });
        return;
      case 'mixed':
        dispatch({
          type: 'incidents-found',
          choice,
          choices: splitChoice(choice, found.incidents, services.nowMs()),
          reason: found.restored === undefined ? 'several' : 'newest-restored',
        });
        return;
      case 'costly':
        dispatch({ type: 'cost-found', choice, cost: found.cost });
        return;
      case 'refused':
        dispatch({ type: 'search-failed', choice, reason: found.reason });
    }
  } catch (error) {
    if (!signal.aborted) {
      dispatch({ type: 'search-failed', choice, reason: safeText(explainError(error)) });
    }
  }
}

const printAll = (deletion: FoundDeletion): readonly string[] => [
  ...printObjects(deletion.restoration.objects, { showsSecrets: true, labels: labelObjects(deletion) }),
];

async function saveObjects(
  { deletion, file }: Extract<UndeleteEffect, { type: 'save-objects' }>,
  { environment }: Services,
  dispatch: Dispatch,
): Promise<void> {
  const path = resolveUserPath(file, environment);
  try {
    const isReadable = await writeCallerFile(path, 'new', printAll(deletion), findSudo(environment));
    const command = applyCommand(deletion.restoration.objects, { path, isReadable });
    dispatch({ type: 'file-saved', file: path, command });
  } catch (error) {
    dispatch({ type: 'file-failed', reason: safeText(explainError(error)) });
  }
}

function copyObjects(deletion: FoundDeletion, dispatch: Dispatch): void {
  const text = printAll(deletion).join('');
  const bytes = Buffer.byteLength(text);
  dispatch({ type: 'objects-printed', text: bytes > clipboardBytesMax ? undefined : text, bytes });
}

async function planKeys(
  { deletion, contextName }: Extract<UndeleteEffect, { type: 'plan-keys' }>,
  services: Services,
  dispatch: Dispatch,
): Promise<void> {
  try {
    const { openKeyring, signal } = services;
    const ports = { ...createKeysPorts(services), openKeyring, signal };
    const prepare = () => prepareUndelete(ports, deletion, options, contextName);
    dispatch({ type: 'planned', planned: await checkPlanned(prepare, services) });
  } catch (error) {
    dispatch({ type: 'planned', planned: { kind: 'refused', reason: safeText(explainError(error)) } });
  }
}
