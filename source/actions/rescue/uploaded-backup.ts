import { shellWord } from '../../../node-core/shared/shell-word.js';
import { formatAge, hexId } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { isS3Url } from '../../etcd/s3/location.js';
import { message, type Text } from '../../messages/message.js';
import { withoutCluster } from '../../messages/typed-command.js';
import { findNewestStored } from '../../triage/evidence/backups/stores.js';
import { type KnownStore, listKnownStores, StoreMemory } from '../../triage/probe-backups.js';
import type { LocalMember } from './local-member.js';
import { recallCluster } from './remember-cluster.js';
import type { RescuePorts } from './situation.js';

/** Returns sentences that name the cluster's store, and the newest backup that triage has seen or this user has saved there. It asks no store. */
export async function describeUploadedBackup(
  { etcd, peerUrls }: Pick<LocalMember, 'etcd' | 'peerUrls'>,
  { environment, nowMs }: Pick<RescuePorts, 'environment' | 'nowMs'>,
): Promise<readonly Text[]> {
  const known = await recallCluster(peerUrls, { environment });
  const clusterId = known && hexId(known.clusterId);
  const stores = await listKnownStores({ environment, etcd, urls: [known?.store], clusterId });
  const store = stores.find(({ isMain }) => isMain);
  const seen = findNewestStored(stores);
  const saved = known?.store ? await new StoreMemory(environment).readOwnUpload(known.clusterId) : undefined;
  const newest = (saved?.savedAtMs ?? 0) > (seen?.savedAtMs ?? 0) ? saved : seen;
  const age = formatAge(nowMs() - (newest?.savedAtMs ?? 0));
  const ofRancher = stores.find(({ uploader }) => uploader === 'k3s' || uploader === 'rke2');
  const url = store?.contents?.url ?? store?.name ?? '';
  const secret = store?.ofHost?.secret;
  const variables =
    secret === undefined ? '' : `, with the key and endpoint of Secret ${secret} in AWS_* variables`;
  return [
    newest && `The newest backup that is known off this host is ${safeText(newest.path)}, ${age} old`,
    ofRancher && safeText(describeRestore(ofRancher)),
    isS3Url(url)
      ? message`To list the backups in the store${safeText(variables)}: ${withoutCluster('snapshot', 'list', url)}`
      : undefined,
  ].filter((sentence) => sentence !== undefined);
}

/** k3s and RKE2 download a backup by its name, with the settings of the upload. */
function describeRestore({ uploader, ofHost, contents }: KnownStore): string {
  const name = contents?.newest[0]?.path.slice(contents.url.length) ?? 'NAME';
  const settings =
    ofHost?.secret === undefined
      ? ''
      : `. It cannot read Secret ${ofHost.secret} then: give its settings as --etcd-s3-* flags`;
  return `If no host has good data, ${uploader} restores from its store with the server token of that time, and with --cluster-reset --etcd-s3 --cluster-reset-restore-path=${shellWord(name)}${settings}`;
}
