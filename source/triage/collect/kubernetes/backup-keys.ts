import { explainError } from '../../../base/errors/explain-error.js';
import { formatCount } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import type { KeyCheck } from '../../../etcd/distributions/key-check.js';
import { isPlain, isReadWhole, sumCounts } from '../../../keyspace/storage/kind-storage.js';
import { type SurveyTask, surveyFile } from '../../../keyspace/storage/survey-file.js';
import type { Keyring } from '../../../kubernetes/encryption/keyring.js';
import { describeObstacles, type Reasons } from '../../evidence/kubernetes/storage.js';

/**
 * Checks whether the encryption keys can decrypt the Kubernetes objects of a backup. A failure of the check must not
 * block a restore, so it rejects only when it is cancelled.
 */
export async function checkKeys(
  client: EtcdClient,
  openKeyring: () => Promise<Keyring>,
  task: SurveyTask,
  reasons?: Reasons,
): Promise<KeyCheck> {
  try {
    const kinds = await surveyFile(client, openKeyring, task);
    const protections = kinds.flatMap((kind) => kind.protections);
    const details = describeObstacles(kinds, reasons);
    if (details.length > 0) {
      const isRefused = protections.some(
        ({ obstacle }) =>
          obstacle !== undefined && obstacle !== 'no-configuration' && obstacle !== 'plugin-failed',
      );
      const { origin } = await openKeyring();
      const lacksConfiguration =
        origin.kind === 'no-flag' || (origin.kind === 'unreadable' && origin.fault !== 'forbidden');
      return { result: isRefused ? 'unreadable' : 'unknown', details, lacksConfiguration };
    }
    const count = sumCounts(protections.filter((each) => !isPlain(each)));
    if (!kinds.every(isReadWhole)) {
      return {
        result: 'unknown',
        details: ['not all objects of Kubernetes could be read'],
        seemsPlain: count === 0,
      };
    }
    if (count === 0) {
      return { result: 'plain', details: [] };
    }
    const { origin } = await openKeyring();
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
