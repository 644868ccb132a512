import { apiServerRule } from './api-server.js';
import { apiServicesRule } from './api-services.js';
import { backupCronJobsRule } from './backup-cronjobs.js';
import { bypassRule } from './bypass.js';
import { certificateRequestsRule } from './certificate-requests.js';
import { controllerWorkRule } from './controller-work.js';
import { controllersRule } from './controllers.js';
import { essentialsRule } from './essentials.js';
import { etcdRule } from './etcd.js';
import { hostCertificatesRule } from './host/certificates.js';
import { hostClockRule } from './host/clock.js';
import { credentialsRule } from './host/credentials.js';
import { podNetworkRule } from './host/pod-network.js';
import { hostServicesRule } from './host/services.js';
import { staticPodsRule } from './host/static-pods.js';
import { namespacesRule } from './namespaces.js';
import { nodesRule } from './nodes.js';
import { readingRule } from './reading.js';
import { coverageRule } from './storage/coverage.js';
import { valuesRule } from './storage/damage.js';
import { encryptionRule } from './storage/encryption.js';
import { floodsRule, largeObjectsRule } from './storage/sizes.js';
import { storedVersionsRule } from './storage/versions.js';
import { systemPodsRule } from './system-pods.js';
import { upgradeRule } from './upgrade/judge.js';
import { webhooksRule } from './webhooks.js';
import { workloadsRule } from './workloads.js';

/** Among the problems of one link, and among the risks, the earlier rule's problem is shown first. */
export const kubernetesRules = [
  hostClockRule,
  hostServicesRule,
  etcdRule,
  staticPodsRule,
  hostCertificatesRule,
  credentialsRule,
  encryptionRule,
  storedVersionsRule,
  valuesRule,
  floodsRule,
  apiServerRule,
  webhooksRule,
  controllersRule,
  controllerWorkRule,
  namespacesRule,
  certificateRequestsRule,
  podNetworkRule,
  nodesRule,
  essentialsRule,
  workloadsRule,
  systemPodsRule,
  apiServicesRule,
  upgradeRule,
  bypassRule,
  backupCronJobsRule,
  largeObjectsRule,
  coverageRule,
  readingRule,
];

declare module '../../result/finding.js' {
  interface RuleLists {
    readonly kubernetes: typeof kubernetesRules;
  }
}
