/** Made by scripts/generate-kube.ts from the kinds that Kubernetes' Go packages register; do not edit. */

export const newestMinor = 37;

/**
 * Each line has an API version, the first and the last minor version of Kubernetes that can decode it, and its
 * kinds. An API server decodes a version for some releases after it has stopped serving it.
 */
export const kindReleases = `
admissionregistration.k8s.io/v1 16 37 ValidatingWebhookConfiguration MutatingWebhookConfiguration
admissionregistration.k8s.io/v1 30 37 ValidatingAdmissionPolicy ValidatingAdmissionPolicyBinding
admissionregistration.k8s.io/v1 36 37 MutatingAdmissionPolicy MutatingAdmissionPolicyBinding
admissionregistration.k8s.io/v1alpha1 26 37 ValidatingAdmissionPolicy ValidatingAdmissionPolicyBinding
admissionregistration.k8s.io/v1alpha1 32 37 MutatingAdmissionPolicy MutatingAdmissionPolicyBinding
admissionregistration.k8s.io/v1beta1 16 37 ValidatingWebhookConfiguration MutatingWebhookConfiguration
admissionregistration.k8s.io/v1beta1 28 37 ValidatingAdmissionPolicy ValidatingAdmissionPolicyBinding
admissionregistration.k8s.io/v1beta1 34 37 MutatingAdmissionPolicy MutatingAdmissionPolicyBinding
apidiscovery.k8s.io/v2 30 37 APIGroupDiscovery
apidiscovery.k8s.io/v2beta1 26 37 APIGroupDiscovery
apiextensions.k8s.io/v1 16 37 CustomResourceDefinition
apiextensions.k8s.io/v1beta1 16 37 CustomResourceDefinition
apiregistration.k8s.io/v1 16 37 APIService
apiregistration.k8s.io/v1beta1 16 37 APIService
apps/v1 16 37 Deployment StatefulSet DaemonSet ReplicaSet ControllerRevision
apps/v1beta1 16 37 Deployment StatefulSet ControllerRevision
apps/v1beta2 16 37 Deployment StatefulSet DaemonSet ReplicaSet ControllerRevision
auditregistration.k8s.io/v1alpha1 16 18 AuditSink
autoscaling/v1 16 37 HorizontalPodAutoscaler
autoscaling/v2 23 37 HorizontalPodAutoscaler
autoscaling/v2beta1 16 35 HorizontalPodAutoscaler
autoscaling/v2beta2 16 35 HorizontalPodAutoscaler
batch/v1 16 37 Job
batch/v1 21 37 CronJob
batch/v1beta1 16 37 CronJob
batch/v2alpha1 16 20 CronJob
certificates.k8s.io/v1 19 37 CertificateSigningRequest
certificates.k8s.io/v1 37 37 ClusterTrustBundle PodCertificateRequest
certificates.k8s.io/v1alpha1 27 37 ClusterTrustBundle
certificates.k8s.io/v1alpha1 34 34 PodCertificateRequest
certificates.k8s.io/v1beta1 16 37 CertificateSigningRequest
certificates.k8s.io/v1beta1 33 37 ClusterTrustBundle
certificates.k8s.io/v1beta1 35 37 PodCertificateRequest
coordination.k8s.io/v1 16 37 Lease
coordination.k8s.io/v1alpha1 31 31 LeaseCandidate
coordination.k8s.io/v1alpha2 32 37 LeaseCandidate
coordination.k8s.io/v1beta1 16 37 Lease
coordination.k8s.io/v1beta1 33 37 LeaseCandidate
discovery.k8s.io/v1 21 37 EndpointSlice
discovery.k8s.io/v1alpha1 16 20 EndpointSlice
discovery.k8s.io/v1beta1 17 37 EndpointSlice
events.k8s.io/v1 19 37 Event
events.k8s.io/v1beta1 16 37 Event
extensions/v1beta1 16 26 PodSecurityPolicy
extensions/v1beta1 16 37 Deployment DaemonSet Ingress ReplicaSet NetworkPolicy
flowcontrol.apiserver.k8s.io/v1 29 37 FlowSchema PriorityLevelConfiguration
flowcontrol.apiserver.k8s.io/v1alpha1 17 28 FlowSchema PriorityLevelConfiguration
flowcontrol.apiserver.k8s.io/v1beta1 20 37 FlowSchema PriorityLevelConfiguration
flowcontrol.apiserver.k8s.io/v1beta2 23 37 FlowSchema PriorityLevelConfiguration
flowcontrol.apiserver.k8s.io/v1beta3 26 37 FlowSchema PriorityLevelConfiguration
internal.apiserver.k8s.io/v1alpha1 20 37 StorageVersion
lifecycle.k8s.io/v1alpha1 37 37 Eviction EvictionRequest
meta.k8s.io/v1 16 37 APIGroup APIResource PartialObjectMetadata
meta.k8s.io/v1beta1 16 37 PartialObjectMetadata
networking.k8s.io/v1 16 37 NetworkPolicy
networking.k8s.io/v1 19 37 Ingress IngressClass
networking.k8s.io/v1 33 37 IPAddress ServiceCIDR
networking.k8s.io/v1alpha1 25 28 ClusterCIDR
networking.k8s.io/v1alpha1 27 33 IPAddress
networking.k8s.io/v1alpha1 29 33 ServiceCIDR
networking.k8s.io/v1beta1 16 37 Ingress
networking.k8s.io/v1beta1 18 37 IngressClass
networking.k8s.io/v1beta1 31 37 IPAddress ServiceCIDR
node.k8s.io/v1 20 37 RuntimeClass
node.k8s.io/v1alpha1 16 37 RuntimeClass
node.k8s.io/v1beta1 16 37 RuntimeClass
policy/v1 21 37 PodDisruptionBudget
policy/v1beta1 16 28 PodSecurityPolicy
policy/v1beta1 16 37 PodDisruptionBudget
rbac.authorization.k8s.io/v1 16 37 RoleBinding Role ClusterRoleBinding ClusterRole
rbac.authorization.k8s.io/v1alpha1 16 37 RoleBinding Role ClusterRoleBinding ClusterRole
rbac.authorization.k8s.io/v1beta1 16 37 RoleBinding Role ClusterRoleBinding ClusterRole
resource.k8s.io/v1 34 37 DeviceClass ResourceClaim ResourceClaimTemplate ResourceSlice
resource.k8s.io/v1 37 37 DeviceTaintRule
resource.k8s.io/v1alpha1 26 26 ResourceClass ResourceClaim ResourceClaimTemplate PodScheduling
resource.k8s.io/v1alpha2 27 30 ResourceClass ResourceClaim ResourceClaimTemplate PodSchedulingContext
resource.k8s.io/v1alpha2 30 30 ResourceSlice ResourceClaimParameters ResourceClassParameters
resource.k8s.io/v1alpha3 31 31 PodSchedulingContext
resource.k8s.io/v1alpha3 31 33 DeviceClass ResourceClaim ResourceClaimTemplate ResourceSlice
resource.k8s.io/v1alpha3 33 37 DeviceTaintRule
resource.k8s.io/v1alpha3 36 37 ResourcePoolStatusRequest
resource.k8s.io/v1beta1 32 37 DeviceClass ResourceClaim ResourceClaimTemplate ResourceSlice
resource.k8s.io/v1beta2 33 37 DeviceClass ResourceClaim ResourceClaimTemplate ResourceSlice
resource.k8s.io/v1beta2 36 37 DeviceTaintRule
scheduling.k8s.io/v1 16 37 PriorityClass
scheduling.k8s.io/v1alpha1 16 35 PriorityClass
scheduling.k8s.io/v1alpha1 35 35 Workload
scheduling.k8s.io/v1alpha2 36 36 Workload PodGroup
scheduling.k8s.io/v1alpha3 37 37 Workload PodGroup CompositePodGroup
scheduling.k8s.io/v1beta1 16 37 PriorityClass
scheduling.k8s.io/v1beta1 37 37 Workload PodGroup
settings.k8s.io/v1alpha1 16 19 PodPreset
storage.k8s.io/v1 16 37 StorageClass VolumeAttachment
storage.k8s.io/v1 17 37 CSINode
storage.k8s.io/v1 18 37 CSIDriver
storage.k8s.io/v1 24 37 CSIStorageCapacity
storage.k8s.io/v1 34 37 VolumeAttributesClass
storage.k8s.io/v1alpha1 16 37 VolumeAttachment
storage.k8s.io/v1alpha1 19 37 CSIStorageCapacity
storage.k8s.io/v1alpha1 29 37 VolumeAttributesClass
storage.k8s.io/v1beta1 16 37 StorageClass VolumeAttachment CSIDriver CSINode
storage.k8s.io/v1beta1 21 37 CSIStorageCapacity
storage.k8s.io/v1beta1 31 37 VolumeAttributesClass
storagemigration.k8s.io/v1 37 37 StorageVersionMigration
storagemigration.k8s.io/v1alpha1 30 34 StorageVersionMigration
storagemigration.k8s.io/v1beta1 35 37 StorageVersionMigration
v1 16 37 Pod PodTemplate ReplicationController Service Endpoints Node Event LimitRange ResourceQuota Namespace Secret ServiceAccount PersistentVolume PersistentVolumeClaim ComponentStatus ConfigMap
`;
