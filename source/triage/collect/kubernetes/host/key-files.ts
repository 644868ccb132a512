/** Checks that the keys and certificates which the manifests of a kubeadm master name belong together. */

import { isSignedBy } from '../../../../../node-core/shared/trust/chain.js';
import { listCertificates } from '../../../../../node-core/shared/trust/parse-certificates.js';
import { isSameKey, listPublicKeys } from '../../../../host/credentials/keys.js';
import type { HostReader } from '../../../../host/host-reader.js';
import type { KeyFault } from '../../../evidence/kubernetes/evidence.js';
import type { HostProgram } from './manifest-program.js';

type Content = 'certificate' | 'private key' | 'public key';
type Flag = readonly [program: string, name: string, content: Content];

const [api, manager] = ['kube-apiserver', 'kube-controller-manager'];
const certificate = (program: string, name: string): Flag => [program, name, 'certificate'];
const privateKey = (program: string, name: string): Flag => [program, name, 'private key'];

const serving = certificate(api, 'tls-cert-file');
const etcdClient = certificate(api, 'etcd-certfile');
const kubeletClient = certificate(api, 'kubelet-client-certificate');
const proxyClient = certificate(api, 'proxy-client-cert-file');
const signer = certificate(manager, 'cluster-signing-cert-file');
const clientCa = certificate(api, 'client-ca-file');
const tokenKeys: Flag = [api, 'service-account-key-file', 'public key'];

/** A private key with the file that has its public key, or a certificate with its CA. */
const pairs: readonly (readonly [Flag, Flag])[] = [
  [privateKey(api, 'tls-private-key-file'), serving],
  [privateKey(api, 'etcd-keyfile'), etcdClient],
  [privateKey(api, 'kubelet-client-key'), kubeletClient],
  [privateKey(api, 'proxy-client-key-file'), proxyClient],
  [privateKey(manager, 'cluster-signing-key-file'), signer],
  [privateKey(api, 'service-account-signing-key-file'), tokenKeys],
  [privateKey(manager, 'service-account-private-key-file'), tokenKeys],
  [serving, certificate(manager, 'root-ca-file')],
  [signer, clientCa],
  [kubeletClient, clientCa],
  [proxyClient, certificate(api, 'requestheader-client-ca-file')],
];

/** An external etcd may have different CAs for its clients and its servers. */
const stackedPair = [etcdClient, certificate(api, 'etcd-cafile')] as const;

interface KeyFile {
  readonly flag: Flag;
  readonly path: string;
  readonly text: string;
}

export async function findKeyFaults(
  host: HostReader,
  programs: ReadonlyMap<string, HostProgram | undefined>,
): Promise<readonly KeyFault[]> {
  const checked = programs.get('etcd') === undefined ? pairs : [...pairs, stackedPair];
  const faults = await Promise.all(
    checked.map(async (flags) => {
      const [own, other] = await Promise.all(
        flags.map((flag) => readFlag(host, programs.get(flag[0]), flag)),
      );
      const unusable = [own, other].flatMap((file) => (file && findUnusable(file)) ?? []);
      return unusable.length > 0 || !own || !other ? unusable : (findMismatch(own, other) ?? []);
    }),
  );
  return faults.flat();
}

/** Undefined unless all files of the flag were read. Another rule reports a missing file. */
async function readFlag(
  host: HostReader,
  program: HostProgram | undefined,
  flag: Flag,
): Promise<KeyFile | undefined> {
  const last = program?.settings.get(flag[1]);
  if (program === undefined || !last?.startsWith('/')) {
    return undefined;
  }
  // During a rotation, this flag is given once for each key.
  const repeated =
    flag === tokenKeys ? program.launch.args.join(' ').matchAll(/--service-account-key-file[= ](\S+)/gu) : [];
  const paths = [last, ...[...repeated].flatMap(([, path]) => path ?? [])];
  const files = await Promise.all([...new Set(paths)].map((path) => host.readText(program.hostPath(path))));
  const texts = files.flatMap((file) => (file.kind === 'text' ? [file.text] : []));
  return texts.length < files.length
    ? undefined
    : { flag, path: program.hostPath(last), text: texts.join('\n') };
}

const describeFlag = ({ flag }: KeyFile): string => `--${flag[1]} of ${flag[0]}`;

function findUnusable(file: KeyFile): KeyFault | undefined {
  const [program, , content] = file.flag;
  const found =
    content === 'certificate'
      ? listCertificates(file.text)
      : listPublicKeys(file.text, content === 'private key');
  const problem = file.text.trim() === '' ? 'is empty' : `holds no ${content}`;
  return found.length > 0 ? undefined : { program, path: file.path, problem, flags: [describeFlag(file)] };
}

function findMismatch(own: KeyFile, other: KeyFile): KeyFault | undefined {
  const isKey = own.flag[2] === 'private key';
  if (
    isKey ? hasPublicKey(own, other) : isSignedBy(listCertificates(own.text), listCertificates(other.text))
  ) {
    return undefined;
  }
  return {
    program: own.flag[0],
    path: own.path,
    problem: isKey ? 'does not match' : 'is not signed by',
    otherPath: other.path,
    flags: [own, other].map(describeFlag),
  };
}

function hasPublicKey(own: KeyFile, other: KeyFile): boolean {
  const [key] = listPublicKeys(own.text, true);
  return key !== undefined && listPublicKeys(other.text).some((each) => isSameKey(each, key));
}
