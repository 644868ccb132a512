/** Evaluates the conditions of a transaction on keys that may be uncertain. */

import {
  type Compare,
  Compare_CompareResult as CompareResult,
  Compare_CompareTarget as CompareTarget,
} from '../../../../proto/generated/etcdserverpb.js';
import { emptyBytes } from '../../../../proto/wire.js';
import { holdsFor } from '../../../server/apply/compare.js';
import { keyRange } from '../../../storage/mvcc/key-range.js';
import { encodeKeyValue } from '../../../storage/mvcc/key-value-encoding.js';
import type { Names } from '../names.js';
import { absentVersion, exists, type KeyVersion, readValue } from './key-version.js';
import type { Ledger } from './ledger.js';
import { both, type Verdict, yes } from './rules.js';

/** The revision of a store's first write. */
const firstWrite = 2;

/** Returns the revision at which a client has read the key, if it compares as Kubernetes does. Otherwise 0. */
export const findReadRevision = ({ target, result, rangeEnd, modRevision = 0 }: Compare): number =>
  target === CompareTarget.MOD && result === CompareResult.EQUAL && rangeEnd.length === 0 ? modRevision : 0;

export function evaluate(compare: Compare, ledger: Ledger, names: Names): Verdict {
  const range = keyRange(compare.key, compare.rangeEnd);
  const versions = ledger.listKeys(range).map((key) => ledger.find(key));
  const present = versions.filter(exists);
  const isCertain = versions.every((version) => version.isCertain) && (range.single || ledger.knowsAllKeys);
  const compared = present.length > 0 ? present : [versions[0] ?? absentVersion(isCertain)];
  const verdict = compared.map((version) => compareKey(compare, version, names)).reduce(both, yes);
  return { holds: verdict.holds, isCertain: verdict.isCertain && isCertain };
}

function compareKey(compare: Compare, version: KeyVersion, names: Names): Verdict {
  const isCertain = version.isCertain && (!exists(version) || hasFactFor(compare, version));
  const readRevision = findReadRevision(compare);
  if (!isCertain && readRevision > 0) {
    // The client has seen that revision. It lost a race only if another write was based on the same.
    return {
      holds: readRevision >= Math.max(firstWrite, version.lowestRevision + Number(!exists(version))),
      isCertain,
    };
  }
  if (compare.target === CompareTarget.VALUE && !exists(version)) {
    return { holds: false, isCertain };
  }
  const fields = {
    key: compare.key,
    createRevision: version.createRevision,
    modRevision: exists(version) ? version.modRevision : 0,
    version: version.version,
    lease: names.leases.at(version.lease),
  };
  const bytes =
    compare.target === CompareTarget.VALUE
      ? encodeKeyValue({ ...fields, value: readValue(version) })
      : emptyBytes;
  return { holds: holdsFor({ ...fields, bytes }, compare), isCertain };
}

/** All numbers of a key that exists are above 0, so a comparison with 0 needs none of them. */
function hasFactFor(compare: Compare, { hasRevision, hasVersion }: KeyVersion): boolean {
  switch (compare.target) {
    case CompareTarget.MOD:
      return hasRevision || (compare.modRevision ?? 0) <= 0;
    case CompareTarget.CREATE:
      return hasVersion || (compare.createRevision ?? 0) <= 0;
    case CompareTarget.VERSION:
      return hasVersion || (compare.version ?? 0) <= 0;
    default:
      return true;
  }
}
