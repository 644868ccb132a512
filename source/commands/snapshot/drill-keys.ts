import { explainError } from '../../base/errors/explain-error.js';
import { formatCount } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import type { Task } from '../../etcd/snapshots/restore-snapshot.js';
import { isPlain, isReadWhole, sumCounts } from '../../keyspace/storage/kind-storage.js';
import { describeObstacles } from '../../triage/kubernetes/rules/storage/encryption.js';
import type { Invocation } from '../shared/command.js';
import { createKeyringOpener } from '../shared/keyring.js';
import { surveyFile } from '../shared/survey-file.js';

/** Whether an API server with the keys at hand would read the values of a backup. */
export interface KeyCheck {
  readonly result: 'plain' | 'readable' | 'unreadable' | 'unknown';
  /** Clauses; safe text. */
  readonly details: readonly string[];
}

/** A failure of this check says nothing about the restore, so it rejects only when it is cancelled. */
export async function checkKeys(client: EtcdClient, invocation: Invocation, task: Task): Promise<KeyCheck> {
  const open = createKeyringOpener(invocation);
  try {
    const kinds = await surveyFile(client, () => open(client), { ...task, io: invocation.io });
    const protections = kinds.flatMap((kind) => kind.protections);
    const details = describeObstacles(kinds);
    if (details.length > 0) {
      const isRefused = protections.some(
        ({ obstacle }) =>
          obstacle !== undefined && obstacle !== 'no-configuration' && obstacle !== 'plugin-failed',
      );
      return { result: isRefused ? 'unreadable' : 'unknown', details };
    }
    if (!kinds.every(isReadWhole)) {
      return { result: 'unknown', details: ['not all objects of Kubernetes could be read'] };
    }
    const count = sumCounts(protections.filter((each) => !isPlain(each)));
    if (count === 0) {
      return { result: 'plain', details: [] };
    }
    const { origin } = await open(client);
    const source = 'path' in origin ? safeText(origin.path) : 'this host';
    return {
      result: 'readable',
      details: [`${source} decrypts all ${formatCount(count, 'encrypted value')}`],
    };
  } catch (error) {
    task.signal.throwIfAborted();
    return { result: 'unknown', details: [safeText(explainError(error))] };
  }
}
