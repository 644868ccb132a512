import { listV2Content } from '../../../../node-core/formats/v2-store.js';
import { parseVersion } from '../../../../node-core/shared/etcd-version.js';
import { formatList } from '../../../base/text/format-list.js';
import { formatCount, formatNumber } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { markRestart, message, setting } from '../../../messages/message.js';
import { shellCommand } from '../../../messages/typed-command.js';
import type { UpgradeData, UpgradeEvidence } from '../../evidence/upgrade/evidence.js';
import { addNote, placeAdvice } from '../advice.js';
import { type Codes, defineRule, reportOk, reportUnknown, type Verdict } from '../rule.js';
import { findPresentMinor } from './versions.js';

const codes = {
  'upgrade-v2-data': {
    severities: ['warning', 'critical'],
    when: 'The newest Raft snapshot has v2 keys, users or roles. It is a warning if `--v2-deprecation=write-only-skip-check` is set, and VERSION supports that value.',
  },
  'upgrade-v2-requests': {
    severities: ['critical'],
    when: 'The WAL has v2 requests after the newest Raft snapshot.',
  },
} satisfies Codes;
type Code = keyof typeof codes;

export const v2DataRule = defineRule({
  id: 'v2-data',
  section: 'upgrade',
  codes,
  judge: judgeV2Data,
});

const keysShown = 3;
/** The first release of 3.6 with `--v2-deprecation=write-only-skip-check`. */
const skipCheckPatch = 13;

/** etcd 3.5 writes a snapshot only after `--snapshot-count` changes, and not when it stops. */
const renewSnapshot = [
  message`restart each member once with ${setting('snapshot-count', '1')} and without ${setting('enable-v2')}, so that it writes a new Raft snapshot${markRestart()}`,
  message`remove ${setting('snapshot-count', '1')} again`,
];

function judgeV2Data(evidence: UpgradeEvidence): readonly Verdict<Code>[] {
  const { data, target } = evidence;
  if (target.minor < 6 || (findPresentMinor(evidence) ?? target.minor - 1) >= 6) {
    return [];
  }
  if (!data.known) {
    return [reportUnknown('v2 data', safeText(data.why.message))];
  }
  const verdicts = [judgeSnapshot(evidence, data.value), judgeLog(data.value)].filter(
    (each) => each !== undefined,
  );
  const etcd = evidence.setup.known ? evidence.setup.value.etcd : undefined;
  return verdicts.length > 0
    ? verdicts.map((verdict) => placeAdvice(verdict, etcd?.settingPlace))
    : [reportOk('no v2 data in the Raft snapshot and the WAL')];
}

function judgeSnapshot(
  { setup, target }: UpgradeEvidence,
  { snapshot, directory }: UpgradeData,
): Verdict<Code> | undefined {
  const { keys, hasAuth } = listV2Content(snapshot.v2Store);
  if (keys.length === 0 && !hasAuth) {
    return undefined;
  }
  const content = [
    ...keys.slice(0, keysShown).map((key) => safeText(key.slice(0, 40))),
    ...(keys.length > keysShown ? [`${formatNumber(keys.length - keysShown)} more`] : []),
    ...(hasAuth ? ['users or roles'] : []),
  ];
  const isSkipped =
    setup.known &&
    setup.value.settings.get('v2-deprecation') === 'write-only-skip-check' &&
    (parseVersion(target.text)?.patch ?? Infinity) >= skipCheckPatch;
  return {
    code: 'upgrade-v2-data',
    severity: isSkipped ? 'warning' : 'critical',
    title: isSkipped ? 'etcd 3.6 drops the v2 data' : 'etcd 3.6 does not start on v2 data',
    why: 'etcd 3.5 is the last version that serves v2 data, and a v3 snapshot does not include it',
    evidence: `the newest Raft snapshot in ${safeText(directory)} has ${formatList(content)}`,
    next: addNote(
      [
        message`with ${setting('enable-v2')}, copy the v2 data that you need, and delete all v2 data (${shellCommand('ETCDCTL_API=2 etcdctl --endpoints=CLIENT_URL rm -r KEY')})`,
        ...renewSnapshot,
      ],
      message`to discard the data instead, start 3.6.${skipCheckPatch} or later with ${setting('v2-deprecation', 'write-only-skip-check')}`,
    ),
  };
}

/** etcd 3.6 panics with `detected disallowed v2 WAL`. `etcdutl check v2store` reads the WAL only from 3.5.32 on. */
function judgeLog({ v2Requests, directory }: UpgradeData): Verdict<Code> | undefined {
  if (v2Requests.size === 0) {
    return undefined;
  }
  const total = [...v2Requests.values()].reduce((sum, count) => sum + count);
  const methods = [...v2Requests.keys()].slice(0, 5).map((method) => safeText(method.slice(0, 10)));
  const isOnlyReads = methods.every((method) => method === 'QGET');
  return {
    code: 'upgrade-v2-requests',
    severity: 'critical',
    title: 'etcd 3.6 crashes on the v2 requests in the WAL',
    why: isOnlyReads
      ? 'each call of /health writes a v2 request on etcd 3.4, and on 3.5 with --enable-v2'
      : '',
    evidence: `${formatCount(total, 'request')} (${methods.join(', ')}) after the newest Raft snapshot in ${safeText(directory)}`,
    next: isOnlyReads
      ? renewSnapshot
      : ['stop the clients of the v2 API, and delete their keys', ...renewSnapshot],
  };
}
