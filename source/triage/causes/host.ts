/** The messages of the programs that start etcd: the kubelet, the container runtime, systemd and the kernel. */

import { message, setting } from '../../messages/message.js';
import { hostCommand } from '../../messages/typed-command.js';
import { buildTitle } from '../evidence/title.js';
import type { Catalogue } from './known-cause.js';

/** Messages with which the kubelet exits. While it is down, no static pod is started. */
export const kubeletMessages = {
  'kubelet-swap': {
    texts: ['running with swap on is not supported', 'Running with swap on is not supported'],
    requires: [],
    title: 'the kubelet is down, because swap is on',
    concerns: 'host',
    link: 'host',
    traits: ['about-kubelet', 'blames-no-file'],
    correction: message`turn swap off with "${hostCommand('swapoff', '-a')}", and in /etc/fstab; or set failSwapOn: false in the configuration of the kubelet`,
  },
  'kubelet-certificate': {
    texts: ['part of the existing bootstrap client certificate…expired'],
    requires: [],
    ...buildTitle('the kubelet is down', 'its client certificate has expired'),
    concerns: 'host',
    link: 'host',
    traits: ['about-kubelet', 'about-certificate', 'about-dates', 'about-credentials', 'blames-no-file'],
    correction: message`make a new kubelet.conf with "${hostCommand('kubeadm', 'kubeconfig', 'user')}": kubeadm’s "certs renew" does not renew it. "Kubelet client certificate rotation fails" in Kubernetes’ page "Troubleshooting kubeadm" has the steps`,
  },
  'kubelet-kubeconfig': {
    texts: ['unable to load bootstrap kubeconfig', 'invalid kubeconfig'],
    requires: [],
    ...buildTitle('the kubelet is down', 'its kubeconfig cannot be used'),
    concerns: 'host',
    link: 'host',
    traits: ['about-kubelet', 'about-credentials'],
    correction: message`restore its kubeconfig and the certificate that it names, or create a new kubelet.conf with "${hostCommand('kubeadm', 'kubeconfig', 'user')}". It is normal that bootstrap-kubelet.conf is missing`,
  },
  'runtime-without-cri': {
    texts: ['unknown service runtime.v1'],
    requires: [],
    title: 'the container runtime does not offer the CRI',
    concerns: 'host',
    link: 'host',
    traits: ['about-runtime'],
    correction:
      'remove "cri" from disabled_plugins in /etc/containerd/config.toml, correct what containerd logs about that plugin, and restart containerd. It must be 1.6 or later',
  },
  'runtime-down': {
    texts: [
      'validate service connection',
      'Container runtime sanity check failed',
      'container runtime is down',
      'Cannot connect to the Docker daemon',
    ],
    requires: ['runtime-is-down'],
    title: 'the container runtime is down',
    concerns: 'host',
    link: 'host',
    traits: ['about-runtime'],
    correction: 'start the container runtime, or give the kubelet the socket on which it listens',
  },
  'kubelet-flag': {
    texts: ['unknown flag', 'unrecognized feature gate'],
    requires: [],
    ...buildTitle('the kubelet is down', 'it is given an unknown flag'),
    concerns: 'host',
    link: 'host',
    traits: ['about-kubelet'],
    correction: 'remove the flag from the unit, the environment files or the configuration of the kubelet',
  },
  'kubelet-cgroup-v1': {
    texts: ['kubelet is configured to not run on a host using cgroup v1'],
    requires: [],
    ...buildTitle('the kubelet is down', 'this host uses cgroup v1'),
    concerns: 'host',
    link: 'host',
    traits: ['about-kubelet'],
    correction: 'boot with cgroup v2, or set failCgroupV1: false in the configuration of the kubelet',
  },
  // The kubelet wraps the messages about feature gates and cgroup v1 in these.
  'kubelet-config': {
    texts: [
      'failed to load kubelet config file',
      'failed to load Kubelet config file',
      'failed to validate kubelet configuration',
    ],
    requires: [],
    ...buildTitle('the kubelet is down', 'its configuration cannot be used'),
    concerns: 'host',
    link: 'host',
    traits: ['about-kubelet'],
    correction: 'correct or restore its configuration file. You can copy it from another node',
  },
  'kubelet-checkpoint': {
    texts: ['could not restore state from checkpoint'],
    requires: [],
    ...buildTitle('the kubelet is down', 'it cannot use one of its checkpoint files'),
    concerns: 'host',
    link: 'host',
    traits: ['about-kubelet'],
    correction:
      'move the file that the message names out of /var/lib/kubelet, and restart the kubelet. It writes a new file; pods with pinned CPUs or devices need a restart afterwards',
  },
  'kubelet-cgroups': {
    texts: [
      'cgroup driver…is different from',
      'Failed to start ContainerManager…group',
      'Failed to start ContainerManager…QOS',
    ],
    requires: [],
    ...buildTitle('the kubelet is down', 'it cannot set up its cgroups'),
    concerns: 'host',
    link: 'host',
    traits: ['about-kubelet'],
    correction:
      'if the message names a reserved cgroup, create it or correct the kubelet’s setting. If it names drivers or controllers, give the kubelet and the container runtime the same cgroup driver, and enable those controllers',
  },
} as const satisfies Catalogue;

/** Messages of a running kubelet. They count only if they name the pod of etcd, or its manifest. */
export const podMessages = {
  'invalid-manifest': {
    texts: ['Could not process manifest file', "can't process config file"],
    requires: [],
    title: 'the kubelet rejects its manifest',
    concerns: 'configuration',
    correction: 'correct the manifest',
  },
  'image-missing': {
    texts: ['ErrImagePull', 'ImagePullBackOff', 'ErrImageNeverPull', 'InvalidImageName'],
    requires: ['no-later-run'],
    title: 'its image cannot be pulled',
    concerns: 'host',
    link: 'host',
    traits: ['follows-new-version'],
    correction:
      'correct the image in the manifest, make the registry reachable, or import the image on this host',
  },
  'pod-not-created': {
    texts: [
      'CreatePodSandboxError',
      'CreateContainerError',
      'CreateContainerConfigError',
      'RunContainerError',
      'hostPath type check failed',
      'Unable to attach or mount volumes',
      'Failed to admit pod',
      'Pod admission denied',
    ],
    requires: ['no-later-run'],
    title: 'the kubelet cannot create its container',
    concerns: 'host',
    link: 'host',
    correction: 'correct the error in the message, in the manifest or in the container runtime',
  },
  'probe-failed': {
    texts: [
      'Container etcd failed … probe, will be restarted',
      'Probe failed…probeType="Liveness"',
      'Probe failed…probeType="Startup"',
    ],
    requires: ['stopped-then'],
    title: 'the kubelet stops it, because its probe fails',
    concerns: 'configuration',
    correction: message`compare the address of the probe in the manifest with ${setting('listen-metrics-urls')}. If they agree, etcd was unhealthy or too slow: check the disk, or raise failureThreshold`,
  },
  'stopped-repeatedly': {
    texts: ['CrashLoopBackOff'],
    requires: ['stopped-twice'],
    title: 'the kubelet keeps stopping it, although it logs no error',
    concerns: 'host',
    link: 'host',
    correction:
      'give the kubelet and the container runtime the same cgroup driver (SystemdCgroup in /etc/containerd/config.toml), and check the probes in the manifest',
  },
} as const satisfies Catalogue;

/** Messages of systemd about the unit of etcd. */
export const systemdMessages = {
  'unit-environment': {
    texts: ['Failed to load environment files'],
    requires: ['same-settings', 'same-files'],
    title: 'an environment file of its unit is missing',
    concerns: 'configuration',
    correction: 'restore the file that EnvironmentFile= names in the unit',
  },
  'unit-dependency': {
    texts: ['Dependency failed for'],
    requires: [],
    title: 'a unit that it depends on has failed',
    concerns: 'host',
    link: 'host',
    correction: message`find that unit with "${hostCommand('systemctl', '--failed')}". It is often the mount of the data disk`,
  },
  'start-limit': {
    texts: ['Start request repeated too quickly'],
    requires: [],
    title: 'systemd has given up restarting it',
    concerns: 'host',
    link: 'host',
    correction: 'reset its start limit',
  },
} as const satisfies Catalogue;

/** Messages of the kernel, and systemd's messages about the same event. */
export const kernelMessages = {
  'oom-killed': {
    texts: [
      'Out of memory: Killed process',
      'Memory cgroup out of memory: Killed process',
      "Failed with result 'oom-kill'",
    ],
    requires: [],
    title: 'the kernel killed it for lack of memory',
    concerns: 'host',
    link: 'host',
    correction:
      'raise the memory limit of etcd, or free memory on this host. Large range requests are the usual reason',
  },
} as const satisfies Catalogue;
