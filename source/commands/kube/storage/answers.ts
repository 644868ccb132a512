import { shellWord } from '../../../../node-core/shared/shell-word.js';
import { formatCount, formatNumber } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { dropPeriod } from '../../../base/text/sentence.js';
import type { KeyUse } from '../../../keyspace/storage/key-use.js';
import {
  countChecked,
  isPlain,
  isReadWhole,
  isSameKey,
  type KindStorage,
  sumCounts,
} from '../../../keyspace/storage/kind-storage.js';
import type { KeyringOrigin } from '../../../kubernetes/encryption/keyring.js';
import { newestMinor } from '../../../kubernetes/objects/versions/kind-releases.js';
import { renderForCaller } from '../../../messages/caller.js';
import { commandText } from '../../../messages/command-text.js';
import { describeKubectlTarget } from '../../../messages/kubectl.js';
import { onExamined } from '../../../messages/typed-command.js';
import { saveBefore } from '../../../triage/advise.js';
import { formatNames } from '../../../triage/evidence/kubernetes/names.js';
import {
  describeObstacles,
  formatKey,
  formatKeys,
  formatResource,
  listLiveKinds,
} from '../../../triage/evidence/kubernetes/storage.js';
import { countPlain, isMeantEncrypted, type StorageReport } from './report.js';

/** Paragraphs, and commands that must not be wrapped. */
export type Answer = readonly (string | { readonly command: string })[];

const formatKinds = (kinds: readonly KindStorage[]): string => formatNames(kinds.map(formatResource));

/** Each answer has a snapshot of its own, so that the next one does not replace it. */
function adviseRewrite(
  { survey, commandFlags }: StorageReport,
  change: string,
  intro: string,
  resources: readonly string[],
): Answer {
  const commands = [...new Set(resources)].map((resource) => ({
    command: `kubectl get ${shellWord(safeText(resource))} -A -o json | kubectl replace -f -`,
  }));
  const warning =
    'That drops the fields that the current version lacks, unless a conversion webhook moves them. So save a snapshot first, and keep it:';
  const save = { command: commandText(saveBefore(change, survey.revision), commandFlags) };
  return commands.length === 0
    ? []
    : [`${intro} ${warning}`, save, ...commands, describeKubectlTarget(commandFlags)];
}

/** Lists the values that were not read, or that an API server cannot read. */
export function listDamage({ survey }: StorageReport): Answer {
  const live = listLiveKinds({ survey });
  const damage = live.flatMap((kind) => kind.damage);
  const count = sumCounts(damage);
  const keys = damage.flatMap((each) => each.keys);
  return [
    ...survey.kinds
      .filter((kind) => !isReadWhole(kind))
      .map(
        (kind) =>
          `Only ${formatNumber(kind.read)} of ${formatNumber(kind.count)} ${formatResource(kind)} were read: ${safeText(kind.problem ?? 'run this again.')}`,
      ),
    ...describeObstacles(live).map((line) => `${line}.`),
    ...(count === 0
      ? []
      : [
          `${formatCount(count, 'value')} cannot be decoded: ${formatKeys(keys, count)}. "${renderForCaller(onExamined('damaged'))}" says how to repair each.`,
        ]),
  ];
}

export function answerEncryption(report: StorageReport): Answer {
  const { survey } = report;
  const { kinds } = survey;
  const meant = kinds.filter(isMeantEncrypted);
  const exposed = meant.filter((kind) => countPlain(kind) > 0);
  const others = kinds.length - meant.length;
  const rest =
    others === 0 ? [] : [`No encrypted value was found in the ${formatCount(others, 'other kind')}.`];
  if (exposed.length > 0) {
    const parts = exposed.map(
      (kind) => `${formatNumber(countPlain(kind))} of ${formatNumber(kind.count)} ${formatResource(kind)}`,
    );
    const waiting = listLiveKinds({ survey }).filter(
      (kind) =>
        exposed.includes(kind) &&
        survey.types.isListed(kind.directory) &&
        kind.keys?.slice(0, 1).some((key) => !isPlain(key)),
    );
    return [
      `No. Plain: ${formatNames(parts)}.`,
      ...rest,
      ...adviseRewrite(
        report,
        'encryption',
        'The API server encrypts an object when it is written again.',
        waiting.map(({ resource }) => resource),
      ),
    ];
  }
  if (!kinds.every(isReadWhole)) {
    return ['Unknown: not all objects were read.'];
  }
  if (meant.length === 0) {
    return ['No. Every value is plain; there are no Secrets.'];
  }
  return others === 0
    ? [`Yes, all ${formatCount(sumCounts(kinds), 'object')}.`]
    : [
        `Only ${formatKinds(meant)}: ${formatCount(sumCounts(meant), 'object')}, and none of them is plain.`,
        ...rest,
      ];
}

function describeOrigin(origin: KeyringOrigin): string {
  switch (origin.kind) {
    case 'given':
    case 'host':
      return `The keys are those of ${origin.path}.`;
    case 'token':
      return "The keys are those of the cluster's bootstrap data.";
    case 'no-flag':
      return `No keys are configured, by ${origin.evidence}.`;
    case 'unreadable':
      return `The configuration is not known: ${origin.problem}.`;
    case 'none':
      return 'The configuration is not known: give --encryption-provider-config FILE.';
  }
}

export function answerKeys(report: StorageReport): Answer {
  const { survey, keys, backups = [] } = report;
  if (keys.length === 0) {
    return [];
  }
  const stale = survey.kinds.filter(
    ({ directory, keys: [first] = [], protections }) =>
      survey.types.isListed(directory) &&
      first !== undefined &&
      protections.every(({ obstacle }) => obstacle === undefined) &&
      protections.some((each) => !isPlain(each) && !isSameKey(each, first)),
  );
  const hasUnused = keys.some((key) => key.removable !== 'no' && !isPlain(key));
  return [
    safeText(describeOrigin(survey.keyring.origin)),
    ...keys.map((key) => `${isPlain(key) ? 'identity' : formatKey(key)}: ${describeRemoval(key, report)}.`),
    ...backups.flatMap(({ path, problem }) =>
      problem === undefined ? [] : [safeText(`Not read: ${path}: ${dropPeriod(problem)}.`)],
    ),
    ...adviseRewrite(
      report,
      'rotation',
      'An object moves to the first key when it is written again.',
      stale.map(({ resource }) => resource),
    ),
    ...(hasUnused
      ? [
          'Old revisions were not read. They keep their key: history, --at and undelete need it for as long as the write-ahead log has them, which can be days. No other API server may still have that key first.',
        ]
      : []),
  ];
}

function describeRemoval(key: KeyUse, { survey, backups }: StorageReport): string {
  const { objects, resources, isWriting, isConfigured } = key;
  switch (key.removable) {
    case 'no': {
      const need = `${formatCount(objects, 'object needs', 'objects need')} it (${formatNames(resources.map(safeText))})`;
      const isMissing = !isConfigured && survey.keyring.entries.length > 0;
      const reasons = [
        isWriting && 'new values are written with it',
        objects > 0 && need,
        isMissing && 'the configuration lacks it',
      ];
      return `no, ${reasons.filter(Boolean).join(', and ')}`;
    }
    case 'keep-copy':
      return `only if you keep a copy of the configuration. No object needs it, but ${formatCount(key.backups.length, 'backup does', 'backups do')}: ${formatNames(key.backups.map(safeText))}`;
    case 'yes':
      return `yes. No object needs it, and no backup (${formatNumber(backups?.length ?? 0)} read)`;
    case 'unknown':
      if (!survey.kinds.every(isReadWhole)) {
        return 'unknown, because not all objects were read';
      }
      return `unknown. No object needs it, but ${backups === undefined ? 'no backup was checked: give --backups DIR' : 'not all backups were read'}`;
  }
}

export function answerUpgrade(report: StorageReport): Answer {
  const { survey, oldVersions } = report;
  const live = listLiveKinds({ survey });
  const unchecked = live.filter((kind) => countChecked(kind) < kind.count);
  const lines = oldVersions.map(
    ({ keys, count, problem, isUnreadable }) =>
      `${isUnreadable ? 'Unreadable already: ' : ''}${formatKeys(keys, count)}: ${safeText(problem)}.`,
  );
  const doubts = [
    ...(unchecked.length === 0
      ? []
      : [`Unknown for ${formatKinds(unchecked)}: not all were read and decrypted.`]),
    ...(survey.types.release.minor < newestMinor
      ? []
      : [`Unknown after Kubernetes 1.${newestMinor}, the newest that etcdscope knows.`]),
  ];
  const subject = unchecked.length === 0 ? 'Nothing: every stored version' : 'Every other stored version';
  return [
    ...doubts,
    ...(lines.length > 0 ? lines : [`${subject} is read up to Kubernetes 1.${newestMinor}.`]),
    ...(oldVersions.some(({ isUnreadable }) => isUnreadable)
      ? [`"${renderForCaller(onExamined('damaged'))}" says how to repair the unreadable ones.`]
      : []),
    ...adviseRewrite(
      report,
      'upgrade',
      'Before the upgrade, write the objects again in the current version.',
      oldVersions.filter(({ isUnreadable }) => !isUnreadable).map(({ resource }) => resource),
    ),
  ];
}
