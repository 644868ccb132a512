import { safeText } from '../../../../base/text/safe-text.js';
import { listRecoverySave } from '../../../../messages/recovery-snapshot.js';
import { onExamined, withoutCluster } from '../../../../messages/typed-command.js';
import type { ProcessDetails } from '../../../evidence/configuration/details.js';
import { buildStep, joinAdvice } from '../../advice.js';
import type { CorrectionTable } from '../../start/cause-advice.js';

const save = onExamined(...listRecoverySave('before-restart.db'));

export const processCorrections: CorrectionTable<ProcessDetails> = {
  'port-holder': [
    'find out what that process serves',
    'stop it and keep it from starting again, or give it another port',
  ],
  'lock-holder': 'let that process finish, or stop it; do not delete any file to release the lock',
  'running-copy': ({ manifestName }, etcd) =>
    joinAdvice(
      buildStep('save a snapshot now, and do not rename either directory', save),
      buildStep(
        'compare them, and decide which data is to continue',
        withoutCluster('open', etcd?.dataDirectory ?? ''),
      ),
      `leave only the manifest that names it in the kubelet's directory, as ${safeText(manifestName)}`,
    ),
  'deleted-data': () =>
    joinAdvice(
      buildStep('do not restart etcd, because the data ends with the process. Save a snapshot now', save),
      'stop etcd, and run triage again',
    ),
  'replaced-data': ({ live }, etcd) => {
    const dataDirectory = safeText(etcd?.dataDirectory ?? 'the data directory');
    const back =
      live === undefined
        ? 'undo the mount or the move'
        : `move ${dataDirectory} aside if it exists, rename ${safeText(live)} to ${dataDirectory}`;
    return joinAdvice(
      buildStep(
        `do not restart etcd, because it would start on ${dataDirectory} without these writes. Save a snapshot now`,
        save,
      ),
      `find out who replaced the directory, and which data is to continue. To keep every write: stop etcd, ${safeText(back)}, and start etcd`,
    );
  },
};
