/** The entrance for a remedy or a command that reads this host's Kubernetes files, or asks the API server. */

export { readApiAccess } from './collect/kubernetes/host/api-server/access.js';
export { readApiServerLog } from './collect/kubernetes/host/api-server/log.js';
export { openApiServer, type ReadPage } from './collect/kubernetes/host/api-server/read-pages.js';
export { probeReadiness } from './collect/kubernetes/host/api-server/readiness.js';
export { type KubernetesHost, readKubernetesHost } from './collect/kubernetes/host/read-host.js';
export { tryKubeconfigs } from './collect/kubernetes/host/try-kubeconfigs.js';
