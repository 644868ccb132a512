/** The entrance for the inspector, which reads the evidence about Kubernetes step by step, and for a command's registry. */

export { createOutputReader } from './collect/kubernetes/backup-cronjobs.js';
export { countNodes, countPods, countWorkloads } from './collect/kubernetes/census.js';
export {
  collectKubernetesEvidence,
  type HostObservations,
  type HostProbePorts,
  type ObjectEvidence,
  type ObjectPorts,
  probeKubernetesHost,
  readLaterEvidence,
  readObjectEvidence,
  readShortWorkloads,
  readWorkEvidence,
  runFollowUpProbes,
  sumUpReads,
} from './collect/kubernetes/collect.js';
export { createLivePorts } from './collect/kubernetes/live-ports.js';
export { readAllPods, readPodsSoFar } from './collect/kubernetes/not-ready-pods.js';
export { type KubernetesPorts, observeKubernetes } from './collect/kubernetes/observe.js';
export { createStorageProbe } from './collect/kubernetes/probe-storage.js';
export { ObjectReader } from './collect/kubernetes/read-objects.js';
