/** The messages of the programs that start etcd: the kubelet, the container runtime, systemd and the kernel. */

import { buildTitle } from '../../title.js';
import type { Catalogue } from './message.js';

/** Messages with which the kubelet exits. While it is down, no static pod is started. */
export const kubeletMessages = {
  'kubelet-swap': {
    texts: ['running with swap on is not supported', 'Running with swap on is not supported'],
    requires: [],
    title: 'the kubelet is down, because swap is on',
    concerns: 'host',
  },
  'kubelet-certificate': {
    texts: ['part of the existing bootstrap client certificate…expired'],
    requires: [],
    ...buildTitle('the kubelet is down', 'its client certificate has expired'),
    concerns: 'host',
  },
  'kubelet-kubeconfig': {
    texts: ['unable to load bootstrap kubeconfig', 'invalid kubeconfig'],
    requires: [],
    ...buildTitle('the kubelet is down', 'its kubeconfig cannot be used'),
    concerns: 'host',
  },
  'runtime-without-cri': {
    texts: ['unknown service runtime.v1'],
    requires: [],
    title: 'the container runtime does not offer the CRI',
    concerns: 'host',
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
  },
  'kubelet-flag': {
    texts: ['unknown flag', 'unrecognized feature gate'],
    requires: [],
    ...buildTitle('the kubelet is down', 'it is given an unknown flag'),
    concerns: 'host',
  },
  'kubelet-cgroup-v1': {
    texts: ['kubelet is configured to not run on a host using cgroup v1'],
    requires: [],
    ...buildTitle('the kubelet is down', 'this host uses cgroup v1'),
    concerns: 'host',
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
  },
  'kubelet-checkpoint': {
    texts: ['could not restore state from checkpoint'],
    requires: [],
    ...buildTitle('the kubelet is down', 'it cannot use one of its checkpoint files'),
    concerns: 'host',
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
  },
} as const satisfies Catalogue;

/** Messages of a running kubelet. They count only if they name the pod of etcd, or its manifest. */
export const podMessages = {
  'invalid-manifest': {
    texts: ['Could not process manifest file', "can't process config file"],
    requires: [],
    title: 'the kubelet rejects its manifest',
    concerns: 'configuration',
  },
  'image-missing': {
    texts: ['ErrImagePull', 'ImagePullBackOff', 'ErrImageNeverPull', 'InvalidImageName'],
    requires: ['no-later-run'],
    title: 'its image cannot be pulled',
    concerns: 'host',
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
  },
  'stopped-repeatedly': {
    texts: ['CrashLoopBackOff'],
    requires: ['stopped-twice'],
    title: 'the kubelet keeps stopping it, although it logs no error',
    concerns: 'host',
  },
} as const satisfies Catalogue;

/** Messages of systemd about the unit of etcd. */
export const systemdMessages = {
  'unit-environment': {
    texts: ['Failed to load environment files'],
    requires: ['same-settings', 'same-files'],
    title: 'an environment file of its unit is missing',
    concerns: 'configuration',
  },
  'unit-dependency': {
    texts: ['Dependency failed for'],
    requires: [],
    title: 'a unit that it depends on has failed',
    concerns: 'host',
  },
  'start-limit': {
    texts: ['Start request repeated too quickly'],
    requires: [],
    title: 'systemd has given up restarting it',
    concerns: 'host',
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
  },
} as const satisfies Catalogue;
