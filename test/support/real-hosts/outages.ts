/** Named outages of a single master. Each pattern says what the headline or its evidence must name. */

import type { FindingCode } from '../../../source/triage/result/finding.js';
import type { Severity } from '../../../source/triage/result/severity.js';

export interface Outage {
  readonly expected: string;
  /** The code of the headline. Absent if nothing is wrong. */
  readonly code?: FindingCode;
  /** The code of another finding that must be reported. */
  readonly furtherCode?: FindingCode;
  /** The worst finding about etcd. */
  readonly etcdVerdict: Severity;
  /** Runs as root on a working master. `$M` is the directory of the manifests. */
  readonly script: string;
  readonly reboots?: true;
  /** True if `repair` has a remedy that needs no key. Keys are not recorded. */
  readonly hasRemedy?: true;
  /** The time that the kubelet and the leases need to show the fault. */
  readonly settleSeconds?: number;
}

/** These rules measure the disk and the CPUs, which the host shares with the machine. */
export const machineRules = [
  'host-resources',
  'clients',
  'disk-speed',
  'disk-space',
  'slow-requests',
  'response-times',
];

const expireKubeletCertificate = `cd /var/lib/kubelet/pki; P=/etc/kubernetes/pki
  openssl req -new -newkey rsa:2048 -nodes -keyout /tmp/k.key -subj /O=system:nodes/CN=system:node:m1 |
    openssl x509 -req -CA $P/ca.crt -CAkey $P/ca.key -days 0 -extfile <(echo extendedKeyUsage=clientAuth) -out /tmp/k.crt
  systemctl stop kubelet; cat /tmp/k.crt /tmp/k.key > $(readlink -f kubelet-client-current.pem)`;

export const outages: Readonly<Record<string, Outage>> = {
  healthy: { etcdVerdict: 'ok', expected: '', script: 'true' },
  'api-etcd-port': {
    etcdVerdict: 'ok',
    code: 'api-server-etcd-unreachable',
    hasRemedy: true,
    expected: 'kube-apiserver\\.yaml was changed.*2380',
    script: "sed -i '/--etcd-servers/s/2379/2380/' $M/kube-apiserver.yaml",
    settleSeconds: 45,
  },
  'api-unknown-flag': {
    etcdVerdict: 'ok',
    code: 'api-server-bad-flag',
    hasRemedy: true,
    expected: 'no-such-flag',
    script: "sed -i 's/^    - kube-apiserver$/&\\n    - --no-such-flag/' $M/kube-apiserver.yaml",
    settleSeconds: 70,
  },
  'api-manifest-moved': {
    etcdVerdict: 'ok',
    code: 'manifest-missing',
    hasRemedy: true,
    expected: 'kube-apiserver',
    script: 'mv $M/kube-apiserver.yaml /root/',
    settleSeconds: 15,
  },
  'manifest-typo': {
    etcdVerdict: 'ok',
    code: 'manifest-unreadable',
    hasRemedy: true,
    expected: 'kube-apiserver\\.yaml, line \\d+.*manifest of kube-apiserver',
    script:
      "sed -i 's/^    - --allow-privileged=true/&\\n   - --audit-log-maxage=30/' $M/kube-apiserver.yaml",
    reboots: true,
    settleSeconds: 15,
  },
  'scheduler-flag': {
    etcdVerdict: 'ok',
    code: 'scheduler-down',
    hasRemedy: true,
    expected: 'scheduler',
    script: "sed -i 's/^    - kube-scheduler$/&\\n    - --no-such-flag/' $M/kube-scheduler.yaml",
    settleSeconds: 15,
  },
  'scheduler-image': {
    etcdVerdict: 'ok',
    code: 'scheduler-down',
    hasRemedy: true,
    expected: 'kube-scheduler\\.yaml was changed.*the kubelet: .*image',
    script: "sed -i '/image:/s/$/9/' $M/kube-scheduler.yaml",
    settleSeconds: 30,
  },
  'scheduler-too-large': {
    etcdVerdict: 'ok',
    code: 'scheduler-down',
    hasRemedy: true,
    expected: 'kube-scheduler\\.yaml was changed.*the kubelet: .*cpu',
    script: "sed -i 's/cpu: 100m/cpu: 100/' $M/kube-scheduler.yaml",
    settleSeconds: 30,
  },
  'audit-policy': {
    etcdVerdict: 'ok',
    code: 'api-server-unhealthy',
    hasRemedy: true,
    expected: 'kube-apiserver\\.yaml was changed.*audit',
    script: `printf 'kind: Policy\\nrules:\\n\\tlevel: None\\n' > /etc/kubernetes/pki/audit.yaml
      sed -i 's,^    - kube-apiserver$,&\\n    - --audit-policy-file=/etc/kubernetes/pki/audit.yaml,' $M/kube-apiserver.yaml`,
    settleSeconds: 60,
  },
  'kubeconfig-port': {
    code: 'kubeconfig-broken',
    etcdVerdict: 'ok',
    expected: 'admin\\.conf names port 4380',
    script: "sed -i 's/:6443/:4380/' /etc/kubernetes/admin.conf",
  },
  'hostname-changed': {
    etcdVerdict: 'ok',
    code: 'host-kubelet-failing',
    expected: 'hostname was changed from m1 to master-prod',
    script: 'hostname master-prod; systemctl restart kubelet',
    settleSeconds: 70,
  },
  'pause-image-missing': {
    etcdVerdict: 'critical',
    code: 'pod-not-created',
    expected: 'config\\.toml.*sandbox image localhost:5000/pause:3\\.6.*lists registry\\.k8s\\.io/pause',
    script: `sed -i 's,sandbox_image = .*,sandbox_image = "localhost:5000/pause:3.6",' /etc/containerd/config.toml`,
    reboots: true,
    settleSeconds: 15,
  },
  'runtime-config': {
    etcdVerdict: 'ok',
    code: 'host-kubelet-failing',
    expected: 'config\\.toml, line \\d+.*cannot be set when',
    script: `registry='plugins."io.containerd.grpc.v1.cri".registry'
      printf '[%s]\\nconfig_path = "/etc/certs.d"\\n[%s.mirrors.a]\\n' "$registry" "$registry" >> /etc/containerd/config.toml
      systemctl restart containerd`,
    settleSeconds: 60,
  },
  'kubelet-program': {
    etcdVerdict: 'warning',
    code: 'host-kubelet-down',
    expected: 'kubelet\\.service, line \\d+.*/usr/local/bin/kubelet',
    script: `sed -i 's,=/usr/bin/kubelet,=/usr/local/bin/kubelet,' /lib/systemd/system/kubelet.service
      systemctl daemon-reload; systemctl restart kubelet || true`,
    settleSeconds: 5,
  },
  'kubelet-config': {
    etcdVerdict: 'warning',
    code: 'host-kubelet-down',
    expected: 'config\\.yaml, line \\d+; it differs from the ConfigMap',
    script: "sed -i '/clientCAFile/s,pki/ca,pki/CA,' /var/lib/kubelet/config.yaml; systemctl restart kubelet",
    settleSeconds: 5,
  },
  'kubelet-config-unloaded': {
    code: 'host-kubelet-failing',
    etcdVerdict: 'ok',
    expected: 'would fail at its next start.*clientCAFile',
    script: "sed -i '/clientCAFile/s,pki/ca,pki/CA,' /var/lib/kubelet/config.yaml",
  },
  'kubelet-stopped': {
    etcdVerdict: 'warning',
    code: 'host-kubelet-down',
    hasRemedy: true,
    expected: 'kubelet is down',
    script: 'systemctl disable --now kubelet',
  },
  'kubelet-removed-flag': {
    etcdVerdict: 'critical',
    code: 'kubelet-flag',
    expected: 'kubeadm-flags\\.env, line 1.*network-plugin',
    script: `sed -i 's/ARGS="/ARGS="--network-plugin=cni /' /var/lib/kubelet/kubeadm-flags.env`,
    reboots: true,
  },
  'kubelet-cert-expired': {
    etcdVerdict: 'critical',
    code: 'kubelet-certificate',
    expected: 'kubelet.*cert.*expired',
    script: expireKubeletCertificate,
    reboots: true,
  },
  'cri-disabled': {
    etcdVerdict: 'critical',
    code: 'runtime-without-cri',
    expected: 'config\\.toml, line 1.*\\bCRI\\b',
    script: `echo 'disabled_plugins = ["cri"]' > /etc/containerd/config.toml`,
    reboots: true,
    settleSeconds: 10,
  },
  'etcd-manifest-moved': {
    etcdVerdict: 'critical',
    code: 'no-member-responds',
    hasRemedy: true,
    expected: '/root/etcd\\.yaml',
    script: 'mv $M/etcd.yaml /root/; while pidof etcd; do sleep 1; done',
  },
  'etcd-data-dir': {
    etcdVerdict: 'critical',
    code: 'member-files-deleted',
    furtherCode: 'revision-went-back',
    expected: 'data-dir|etcd-data|volume',
    script: "sed -i 's,--data-dir=.*,--data-dir=/var/lib/etcd-data,' $M/etcd.yaml",
    settleSeconds: 100,
  },
  'damaged-database': {
    etcdVerdict: 'critical',
    code: 'damaged-database',
    expected: 'database.*damaged',
    script: `systemctl stop kubelet; pkill -KILL -x etcd
      dd if=/dev/zero of=/var/lib/etcd/member/snap/db bs=4096 count=2 conv=notrunc`,
    reboots: true,
    settleSeconds: 10,
  },
};
