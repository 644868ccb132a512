import { comment, type Script } from '../../../messages/script.js';
import { nameManager } from '../manager-store.js';
import { chain, mentionUntested, type NewHost, onHostOf, toWord } from './script.js';

/** Spares the managers of the other clusters. The kubelet starts it again. */
export const endManager = (cluster?: string): string =>
  String.raw`pkill -f '^\S*etcd-manager .*--cluster-name=${nameManager(cluster)}( |$)'`;

export const kopsManual = 'https://kops.sigs.k8s.io/operations/etcd_backup_restore_encryption/';
export const kopsUntested = mentionUntested('kops', kopsManual, 'cluster in a cloud');

export const locateManagerKeys = (cluster = 'main'): string => `/etc/kubernetes/pki/etcd-manager-${cluster}`;

/** etcd-manager creates this file only on the member's own host. */
export const nameManagerKey = (member: string): string => `etcd-manager-server-${member}.key`;

export function describeKopsJoin({ member }: NewHost, cluster?: string): Script {
  const [url = ''] = member.peerUrls;
  const port = /:(\d+)\/?$/u.exec(url)?.[1] ?? '2380';
  return [
    kopsUntested,
    comment(
      'etcd-manager adds the member as soon as its volume has no old state. A new machine gets the old volume.',
    ),
    comment(
      `${onHostOf(member)}, or on its new machine: move the state and the data aside, and restart etcd-manager.`,
    ),
    comment('These commands do nothing on another host, on an empty volume, or while etcd listens.'),
    ...chain(
      `test -e ${toWord(`${locateManagerKeys(cluster)}/${nameManagerKey(member.name)}`)}`,
      `listener="$(ss -Hltn sport = :${port})"`,
      'test -z "$listener"',
      `state="$(grep -lsF -e ${toWord(url)} /mnt/*/state /mnt/disks/*/state || true)"`,
      'test -f "$state"',
      'old="$(mktemp -d "$state.before-XXXXXX")"',
      'find "$(dirname "$state")" -maxdepth 1 \\( -name state -o -name data \\) -exec mv -t "$old" {} +',
      endManager(cluster),
    ),
  ];
}
