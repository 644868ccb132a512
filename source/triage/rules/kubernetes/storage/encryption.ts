import { formatCount } from '../../../../base/text/quantities.js';
import { safeText } from '../../../../base/text/safe-text.js';
import {
  type Counted,
  isPlain,
  isUndecrypted,
  type KindStorage,
  type Obstacle,
  type Protection,
  sumCounts,
} from '../../../../keyspace/storage/kind-storage.js';
import type { KeyringOrigin } from '../../../../kubernetes/encryption/keyring.js';
import { onExamined } from '../../../../messages/typed-command.js';
import { listFacts } from '../../../evidence/facts.js';
import type { KubernetesEvidence } from '../../../evidence/kubernetes/evidence.js';
import { formatNames, thisHost } from '../../../evidence/kubernetes/names.js';
import {
  formatKey,
  formatKeys,
  formatResource,
  listLiveKinds,
} from '../../../evidence/kubernetes/storage.js';
import { buildTitle } from '../../../evidence/title.js';
import { wholeCluster } from '../../../result/finding.js';
import { addNote } from '../../advice.js';
import { type Codes, defineRule, reportOk, reportUnknown, type Verdict } from '../../rule.js';
import { formatAtLeast } from './kinds.js';

const codes = {
  'encryption-key-missing': {
    severities: ['critical'],
    when: 'Objects are encrypted with a key that the configuration lacks.',
  },
  'encryption-key-wrong': {
    severities: ['critical'],
    when: 'The configuration has a key with the right name, but that key does not decrypt the objects.',
  },
  'encryption-key-other-resource': {
    severities: ['critical'],
    when: "The configuration has the objects' key only for other resources.",
  },
  'encryption-identity-missing': {
    severities: ['critical'],
    when: 'Objects are unencrypted, and the configuration lacks the `identity` provider.',
  },
  'encryption-config-missing': {
    severities: ['critical'],
    when: 'Objects are encrypted, and the API server has no `--encryption-provider-config`.',
  },
  'kms-plugin-failing': {
    severities: ['critical'],
    when: 'The KMS plugin does not decrypt the objects.',
  },
} satisfies Codes;
type Code = keyof typeof codes;

export const encryptionRule = defineRule({
  id: 'encryption',
  link: 'api-server',
  subject: 'objects',
  section: 'objects',
  // The rule has tried the present files on the stored objects.
  traits: ['outlasts-start'],
  codes,
  judge: judgeEncryption,
});

type Group = Counted<Protection> & { readonly kind: KindStorage };

const formatDistinct = (names: readonly string[]): string => formatNames([...new Set(names)]);

/** Judges whether an API server with the known configuration can read each value. */
export function judgeEncryption({ storage, host }: KubernetesEvidence): readonly Verdict<Code>[] {
  const origin = storage.survey?.keyring.origin ?? { kind: 'none' };
  const groups = listLiveKinds(storage).flatMap((kind) =>
    kind.protections.map((each) => ({ ...each, kind })),
  );
  const isOfHost = origin.kind === 'host' || origin.kind === 'no-flag';
  // The files of this host say nothing about a backup, or about another cluster.
  const isOfCluster = isOfHost ? host !== undefined : origin.kind === 'given' || origin.kind === 'token';
  const subject = isOfHost && isOfCluster ? thisHost : wholeCluster;
  const blocked = groups.filter((each) => (isOfCluster ? each.obstacle !== undefined : isUndecrypted(each)));
  if (blocked.length === 0) {
    const count = sumCounts(groups.filter((each) => !isPlain(each)));
    const title = `${formatCount(count, 'encrypted object')} can be decrypted`;
    return count === 0 ? [] : [reportOk(title, subject)];
  }
  if (!isOfCluster) {
    return [reportUnchecked(blocked, origin)];
  }
  // A plugin that is on another host, or that this user may not call, may still work.
  const isOutOfReach = ({ obstacle, isForbidden }: Group): boolean =>
    obstacle === 'plugin-failed' && (host === undefined || isForbidden === true);
  return [...Map.groupBy(blocked, (each) => (isOutOfReach(each) ? undefined : each.obstacle))].map(
    ([obstacle, alike]) =>
      obstacle === undefined
        ? reportUnchecked(alike, origin)
        : reportObstacle(obstacle, alike, origin, subject),
  );
}

function reportUnchecked(groups: readonly Group[], origin: KeyringOrigin): Verdict<Code> {
  const resources = formatDistinct(groups.map(({ kind }) => formatResource(kind)));
  const isBroken = origin.kind === 'unreadable' && origin.fault !== 'forbidden';
  return reportUnknown(
    `whether the API server can decrypt ${resources}`,
    `${formatCount(sumCounts(groups), 'object')} with ${formatDistinct(groups.map(formatKey))}: ${safeText(groups[0]?.explanation ?? '')}. The other checks could not read these objects either`,
    isBroken
      ? 'correct the encryption configuration, or pass a working copy with --encryption-provider-config'
      : 'run etcdscope as root on a master, or pass the API server’s encryption configuration with --encryption-provider-config',
  );
}

function reportObstacle(
  obstacle: Obstacle,
  groups: readonly Group[],
  origin: KeyringOrigin,
  subject: string,
): Verdict<Code> {
  const count = sumCounts(groups);
  const kinds = groups.map(({ kind }) => kind);
  const { code, evidence, next, ...title } = describeObstacle(obstacle, {
    resources: formatDistinct(kinds.map(formatResource)),
    keys: formatDistinct(groups.map(formatKey)),
    file: safeText(describeOrigin(origin)),
    explanation: safeText(groups[0]?.explanation ?? ''),
  });
  const keys = groups.flatMap((group) => group.keys);
  return {
    code,
    severity: 'critical',
    subject,
    ...title,
    why:
      obstacle === 'plugin-failed'
        ? 'the API server can read only the objects that it has cached. After a restart it cannot read these kinds at all, and most controllers stop'
        : 'once the API server has loaded this configuration, a single such object makes every list of its kind fail. kubectl then fails for the kind, and most controllers stop',
    evidence: listFacts(
      `${formatAtLeast(kinds)}${formatCount(count, 'object')}: ${formatKeys(keys, count)}`,
      evidence,
    ),
    next: [...addNote(next, 'do not delete the objects'), 'check that all objects can be decrypted'],
    commands: [onExamined('kube', 'storage')],
  };
}

function describeOrigin(origin: KeyringOrigin): string {
  if (origin.kind === 'no-flag') {
    return origin.evidence;
  }
  return origin.kind === 'none' || origin.kind === 'token' ? "the cluster's configuration" : origin.path;
}

type Names = Readonly<Record<'resources' | 'keys' | 'file' | 'explanation', string>>;

const restart = 'and restart the API server';

function describeObstacle(
  obstacle: Obstacle,
  { resources, keys, file, explanation }: Names,
): Pick<Verdict, 'title' | 'titleParts' | 'evidence' | 'next'> & { readonly code: Code } {
  switch (obstacle) {
    case 'no-such-key':
      return {
        code: 'encryption-key-missing',
        ...buildTitle(`${resources} are encrypted with a key that the API server lacks`, keys),
        evidence: `${file} does not have the key`,
        next: `copy the key from the configuration of another master or a backup, add it after the current keys, ${restart}. Never generate a new key with the same name`,
      };
    case 'wrong-key':
      return {
        code: 'encryption-key-wrong',
        ...buildTitle(`${resources} cannot be decrypted`, `${keys} is not the key that encrypted them`),
        evidence: `${file} has a different key with this name, or the values are damaged`,
        next: `copy the earlier key from another master or a backup, add it under the same name as an additional provider, ${restart}. Keep the current key, because newer objects need it`,
      };
    case 'other-resource':
      return {
        code: 'encryption-key-other-resource',
        ...buildTitle(
          `${resources} are encrypted with a key that the API server does not use for them`,
          keys,
        ),
        evidence: `${file} has the key only for other resources`,
        next: `list ${resources} under "resources" in the encryption configuration again, with this key among the providers, ${restart}`,
      };
    case 'no-identity':
      return {
        code: 'encryption-identity-missing',
        title: `${resources} are stored unencrypted, and the API server lacks the identity provider`,
        evidence: `${file} has no identity provider for them`,
        next: `add "- identity: {}" as the last provider for ${resources}, ${restart}. Remove that provider only after all objects have been rewritten`,
      };
    case 'no-configuration':
      return {
        code: 'encryption-config-missing',
        title: `${resources} are encrypted, and the API server runs without --encryption-provider-config`,
        evidence: `they need ${keys}, and ${file} does not have the flag`,
        next: 'add the flag and the volume for its file to the API server again, as on another master. kubeadm upgrade drops both unless they are in the ClusterConfiguration',
      };
    case 'plugin-failed':
      return {
        code: 'kms-plugin-failing',
        ...buildTitle(`${resources} cannot be decrypted`, `the KMS plugin ${keys} fails`),
        evidence: explanation,
        next: 'start the plugin, and check in its log whether it reaches its KMS and is allowed to use the key. Keep the provider in the configuration',
      };
  }
}
