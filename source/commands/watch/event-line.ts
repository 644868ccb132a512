import { toBytes } from '../../base/bytes/byte-string.js';
import { cutEnd } from '../../base/text/cells.js';
import { byteSize, clockTime, clockTimeMs, formatNumber } from '../../base/text/quantities.js';
import { keyText } from '../../base/text/safe-text.js';
import { findIdentifyingValue } from '../../keyspace/watch/changed-object.js';
import { describeChange, describeMaskedChange } from '../../keyspace/watch/describe-change.js';
import { headBytes, type LoggedChange } from '../../keyspace/watch/log-entry.js';
import { previewChange, previewText } from '../../keyspace/watch/preview.js';
import { holdsSecrets } from '../../keyspace/watch/secrets.js';
import { registryKey } from '../../kubernetes/codec/registry-key.js';
import { leftWords } from '../../kubernetes/tail/selection.js';

/** The same signs as in the inspector's log. */
const signs: Readonly<Record<LoggedChange['type'], string>> = { created: '+', updated: '~', deleted: '−' };

/** `pods default/web-1`, or the key. */
function formatName(change: LoggedChange): string {
  const key = keyText(toBytes(change.key));
  const object = registryKey(key, findIdentifyingValue(change));
  if (object === undefined) {
    return key;
  }
  const { resource, namespace, name } = object;
  return `${resource} ${namespace === undefined ? name : `${namespace}/${name}`}`;
}

const previewCharacters = 60;

/** The size and beginning of a value, for a change that has no summary. */
function formatPreview(
  change: LoggedChange,
  showsCredentials: boolean,
  { head, size, after: whole }: Pick<LoggedChange, 'head' | 'size' | 'after'> = change,
): string {
  if (size === undefined) {
    return '';
  }
  if (holdsSecrets(change)) {
    return `${byteSize(size)}, masked`;
  }
  const text = showsCredentials
    ? previewText(change.key, head, size, whole)
    : previewChange({ ...change, head, size, after: whole });
  const cut = cutEnd(text, previewCharacters + 1);
  return `${byteSize(size)}  ${cut}`;
}

/** Printed in place of the time of a replayed change, which etcd does not know. As wide as a time. */
const formatEarlier = ({ writtenAfterMs }: LoggedChange): string =>
  (writtenAfterMs === undefined ? 'earlier' : `>${clockTime(writtenAfterMs)}`).padEnd(12);

interface LineView {
  readonly isDecoded: boolean;
  readonly withPrevious?: boolean;
  /** Secrets and private keys are masked all the same. */
  readonly showsCredentials?: boolean;
}

/** Formats a change as a line: `10:42:05.118 ~ pods default/web-1 status Pending→Running by kubelet rev 29,253,467`. */
export function eventLine(
  change: LoggedChange,
  { isDecoded, withPrevious, showsCredentials = false }: LineView,
): string {
  const before = withPrevious ? change.before : undefined;
  const describe = showsCredentials ? describeChange : describeMaskedChange;
  const words = isDecoded ? describe(change) : undefined;
  const parts = [
    change.isReplayed === true ? formatEarlier(change) : clockTimeMs(change.atMs),
    `${signs[change.type]} ${formatName(change)}`,
    words === undefined ? formatPreview(change, showsCredentials) : words.parts.join(' · '),
    before === undefined
      ? ''
      : `was ${formatPreview(change, showsCredentials, { head: before.subarray(0, headBytes), size: before.length, after: before })}`,
    words === undefined || words.writer === '' ? '' : `by ${words.writer}`,
    change.hasLeft ? `(${leftWords})` : '',
    `rev ${formatNumber(change.revision)}`,
  ];
  return `${parts.filter((part) => part !== '').join('  ')}\n`;
}
