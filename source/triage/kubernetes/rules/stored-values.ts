import { toBytes } from '../../../base/bytes/byte-string.js';
import { formatCount } from '../../../base/text/quantities.js';
import { keyText, safeText } from '../../../base/text/safe-text.js';
import { reportOk, type Verdict } from '../../etcd/finding.js';
import { etcdscopeCommand } from '../../etcd/typed-command.js';
import type { KubernetesEvidence } from '../evidence.js';
import { formatNames, thisHost } from '../finding.js';

/** Reports values that were met while reading and that no API server can decode. */
export function judgeValues({ damaged, objectsDecoded }: KubernetesEvidence): readonly Verdict[] {
  const [first] = damaged;
  if (first === undefined) {
    return [reportOk(`no damaged value among ${formatCount(objectsDecoded, 'object')}`)];
  }
  return [
    {
      severity: 'critical',
      subject: 'cluster',
      title: `${formatCount(damaged.length, 'value')} cannot be decoded`,
      why: 'one such value makes the API server fail the whole list: kubectl fails for all objects of the kind, and so do the controllers that need them',
      evidence: `${formatNames(damaged.map(({ key }) => keyText(toBytes(key))))}: ${safeText(first.problem)}`,
      next: 'find all of them; the output says how to repair each',
      commands: [etcdscopeCommand('damaged')],
    },
  ];
}

/** Compares the keys that Secrets are encrypted with to those that this host's API server was given. */
export function judgeEncryption({ encryptionKeys, host }: KubernetesEvidence): readonly Verdict[] {
  const encryption = host?.encryption;
  if (encryption === undefined || encryptionKeys.length === 0) {
    return [];
  }
  const missing = encryptionKeys.filter(
    ({ provider, name }) => !encryption.keys.some((key) => key.provider === provider && key.name === name),
  );
  if (missing.length === 0) {
    return [reportOk('the API server of this host has the keys of encrypted objects', thisHost)];
  }
  const keys = formatNames(missing.map(({ provider, name }) => `${safeText(name)} (${safeText(provider)})`));
  const resources = formatNames([...new Set(missing.map(({ resource }) => safeText(resource)))]);
  const isOne = missing.length === 1;
  return [
    {
      severity: 'critical',
      subject: thisHost,
      title: `${resources} are encrypted with ${isOne ? 'a key' : 'keys'} that the API server of this host lacks`,
      why: 'one object that it cannot decrypt makes the API server fail the whole list, and most controllers stop',
      evidence:
        encryption.path === undefined
          ? `the ${isOne ? 'key is' : 'keys are'} ${keys}; the API server runs without --encryption-provider-config`
          : `the ${isOne ? 'key is' : 'keys are'} ${keys}; ${safeText(encryption.path)} does not have ${isOne ? 'it' : 'them'}`,
      next: 'copy the encryption configuration from another master or a backup. Never generate a new key with the same name',
    },
  ];
}
