/** The steps with which kubeadm renews or regenerates the certificates and kubeconfigs of this host. */

import { hostname } from 'node:os';
import { parseEndpointUrl } from '../../../../etcd/connect/endpoint.js';
import { type KubeadmSettings, runPhase } from '../../../../etcd/distributions/steps/certificate-commands.js';
import { runsPrograms } from '../../../../etcd/distributions/steps/host-effect.js';
import { waitWithKubelet } from '../../../../etcd/distributions/steps/pods.js';
import { listAlternativeNames } from '../../../../host/credentials/certificates.js';
import { kubeconfigPath } from '../../../../host/credentials/kubeadm.js';
import { findKubeletPair, parseBoolean, readKubeletSettings } from '../../../../host/kubelet/settings.js';
import { formatEndpoint } from '../../../../host/network/address-syntax.js';
import { onExamined } from '../../../../messages/typed-command.js';
import { findHostEtcd } from '../../../../triage/evidence/host/own-member.js';
import { type KubernetesHost, readKubernetesHost } from '../../../../triage/probe-kubernetes.js';
import { type Refusal, type Remedy, type RemedyContext, type RemedyStep, refuse } from '../../remedy.js';
import { refuseExpiredAuthorities, refuseSigning } from './authorities.js';
import { planCallerCopy } from './caller-kubeconfig.js';
import { type Credential, readCredentials, readOtherCredentials } from './credentials.js';
import { listIssueSteps } from './issue-steps.js';

export interface Replacement
  extends Required<Omit<Remedy, 'member' | 'sequels' | 'title' | 'edits' | 'removedMembers'>> {
  readonly replaced: readonly Credential[];
  /** The paths of all files that kubeadm manages on this host. */
  readonly managed: readonly string[];
  readonly nodeName: string;
  /** The steps that must wait until the cluster works. */
  readonly lastSteps: readonly RemedyStep[];
}

/**
 * Replaces the files that are expired or broken, and the certificates that name an old address.
 * @param moves the new address by old address
 */
export async function replaceCredentials(
  context: RemedyContext,
  moves: ReadonlyMap<string, string> = new Map(),
): Promise<Replacement | Refusal> {
  const { host } = context;
  const own = await readKubernetesHost(host);
  const credentials = await readCredentials(own, context);
  const isStale = ({ certificate }: Credential) =>
    listAlternativeNames(certificate).some((name) => moves.has(name));
  const regenerated = credentials.filter((each) => each.state === 'broken' || isStale(each));
  const others = await readOtherCredentials(credentials, context);
  const renewed = credentials.filter((each) => each.state === 'expired' && !isStale(each));
  const replaced = [...regenerated, ...renewed];
  const refusal =
    (await refuseExpiredAuthorities(credentials, context)) ??
    (await refuseSigning(replaced, credentials, context));
  if (refusal !== undefined) {
    return refusal;
  }
  const settings = await findSettings(own, credentials, context, (name) => moves.get(name) ?? name);
  if (settings === undefined && regenerated.length > 0) {
    return refuse(
      'no file of this host has the node name and the address that kubeadm needs',
      'Restore the manifests first',
      [onExamined('triage', '--kubernetes')],
    );
  }
  const isKubeletNew = regenerated.some(({ name }) => name === 'kubelet');
  const caller = await planCallerCopy(credentials, replaced, context);
  return {
    replaced,
    managed: credentials.map(({ path }) => path),
    nodeName: settings?.name ?? own?.evidence.node?.name ?? hostname(),
    steps: [
      ...(await listIssueSteps(
        { regenerated, renewed, all: [...credentials, ...others], settings },
        context,
      )),
      ...caller.steps,
    ],
    lastSteps:
      isKubeletNew && (await rotatesCertificates(context)) ? enableRotation(await findKubeletPair(host)) : [],
    cautions: regenerated.some(
      ({ name, certificate, isSigned }) => name === 'apiserver' && !(certificate && isSigned),
    )
      ? ['The old certificate of the API server is lost, so the new certificate lacks any additional SANs.']
      : [],
    afterwards: caller.afterwards,
  };
}

const rotatesCertificates = async ({ host }: RemedyContext): Promise<boolean> =>
  parseBoolean((await readKubeletSettings(host)).get('rotateCertificates')) === true;

/** The new kubelet.conf has a certificate that nothing renews. The kubelet uses it to request its own certificate. */
const enableRotation = (pair: string): readonly RemedyStep[] => [
  waitWithKubelet('Wait until the kubelet has its own certificate', {
    kind: 'file-exists',
    path: pair,
  }),
  {
    text: 'Point kubelet.conf to that certificate',
    command: runPhase('kubelet-finalize', 'all'),
    changes: [kubeconfigPath('kubelet')],
    // kubeadm restarts the kubelet.
    effects: runsPrograms('systemctl'),
  },
];

async function findSettings(
  own: KubernetesHost | undefined,
  credentials: readonly Credential[],
  { host, etcd }: RemedyContext,
  move: (name: string) => string,
): Promise<KubeadmSettings | undefined> {
  const [node, member, api] = [own?.evidence.node, findHostEtcd(etcd), own?.apiServer?.settings];
  const find = (name: string) => credentials.find((each) => each.name === name);
  const override = (await readKubeletSettings(host)).get('hostnameOverride').value;
  const name = node?.name ?? override ?? member?.name ?? node?.hostname;
  const ofEtcd = ['initial-advertise-peer-urls', 'advertise-client-urls']
    .flatMap((flag) => member?.settings?.get(flag)?.split(',') ?? [])
    .flatMap((url) => parseEndpointUrl(url)?.host ?? []);
  const address = node?.apiEndpoint?.address ?? ofEtcd[0];
  const [endpoint] = ['admin', 'super-admin', 'kubelet'].flatMap(
    (each) => parseEndpointUrl(find(each)?.config?.server ?? '') ?? [],
  );
  const listNames = (each: string, more: readonly string[]) => {
    const old = find(each);
    return [
      ...new Set([...listAlternativeNames(old?.isSigned ? old.certificate : undefined), ...more].map(move)),
    ];
  };
  const ofApiServer = api && {
    controlPlaneEndpoint: endpoint && formatEndpoint(move(endpoint.host), endpoint.port),
    networking: {
      serviceSubnet: api.get('service-cluster-ip-range'),
      dnsDomain: /^https:\/\/kubernetes\.default\.svc\.([\w.-]+)$/u.exec(
        api.get('service-account-issuer') ?? '',
      )?.[1],
    },
    apiServer: { certSANs: listNames('apiserver', []) },
  };
  const local = {
    serverCertSANs: listNames('etcd-server', ofEtcd),
    peerCertSANs: listNames('etcd-peer', ofEtcd),
  };
  return name === undefined || address === undefined
    ? undefined
    : {
        name,
        address: move(address),
        port: node?.apiEndpoint?.port,
        cluster: { ...ofApiServer, etcd: { local } },
      };
}
