/**
 * The objects of a shop for a real API server. They cover nearly every kind for which `kubectl get` prints
 * special columns.
 */
export const shopManifests = `
apiVersion: v1
kind: Namespace
metadata: {name: shop, labels: {team: sales}}
---
apiVersion: v1
kind: Namespace
metadata: {name: shop-with-a-name-that-is-as-long-as-kubernetes-lets-it-be-63-ch}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings, namespace: shop, labels: {app: web, tier: front}}
data: {color: green, text: "line\\nline"}
binaryData: {logo: AAEC}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: empty, namespace: shop}
---
apiVersion: v1
kind: Secret
metadata: {name: password, namespace: shop}
type: Opaque
stringData: {user: shop, password: correct-horse}
---
apiVersion: v1
kind: Secret
metadata: {name: registry, namespace: shop}
type: kubernetes.io/dockerconfigjson
data: {.dockerconfigjson: e30=}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: robot, namespace: shop}
secrets: [{name: password}]
---
apiVersion: v1
kind: LimitRange
metadata: {name: limits, namespace: shop}
spec: {limits: [{type: Container, default: {cpu: 500m}, defaultRequest: {cpu: 100m}}]}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: quota, namespace: shop}
spec: {hard: {configmaps: "20", requests.cpu: "1000", limits.cpu: "2000", pods: "400"}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop, labels: {app: web}}
spec:
  replicas: 3
  selector: {matchLabels: {app: web}, matchExpressions: [{key: tier, operator: In, values: [front, edge]}]}
  template:
    metadata: {labels: {app: web, tier: front}}
    spec:
      containers:
      - {name: web, image: "registry.example.com/shop/web:1.2.3"}
      - {name: proxy, image: "registry.example.com/mesh/proxy@sha256:9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08"}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: paused, namespace: shop}
spec:
  replicas: 0
  selector: {matchLabels: {app: paused}}
  template: {metadata: {labels: {app: paused}}, spec: {containers: [{name: one, image: one}]}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: store, namespace: shop}
spec:
  serviceName: store
  replicas: 2
  selector: {matchLabels: {app: store}}
  template: {metadata: {labels: {app: store}}, spec: {containers: [{name: db, image: "postgres:17"}]}}
  volumeClaimTemplates:
  - {metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: agent, namespace: kube-system}
spec:
  selector: {matchLabels: {app: agent}}
  template:
    metadata: {labels: {app: agent}}
    spec: {nodeSelector: {disk: ssd, zone: a}, containers: [{name: agent, image: "agent:1"}]}
---
apiVersion: v1
kind: ReplicationController
metadata: {name: old, namespace: shop}
spec: {replicas: 1, selector: {app: old}, template: {metadata: {labels: {app: old}}, spec: {containers: [{name: old, image: old}]}}}
---
apiVersion: v1
kind: PodTemplate
metadata: {name: mould, namespace: shop}
template: {metadata: {labels: {app: mould}}, spec: {containers: [{name: one, image: one}]}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: report, namespace: shop}
spec: {completions: 4, parallelism: 2, template: {spec: {restartPolicy: Never, containers: [{name: report, image: report}]}}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: queue, namespace: shop}
spec: {parallelism: 3, template: {spec: {restartPolicy: Never, containers: [{name: queue, image: queue}]}}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: later, namespace: shop}
spec: {suspend: true, template: {spec: {restartPolicy: Never, containers: [{name: later, image: later}]}}}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: nightly, namespace: shop}
spec: {schedule: "0 3 * * *", timeZone: Europe/Berlin, jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: nightly, image: nightly}]}}}}}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: stopped, namespace: shop}
spec: {schedule: "*/5 * * * *", suspend: true, jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: one, image: one}]}}}}}
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: shop, labels: {app: web}}
spec: {selector: {app: web, tier: front}, ports: [{name: http, port: 80, targetPort: 8080}, {name: https, port: 443}]}
---
apiVersion: v1
kind: Service
metadata: {name: headless, namespace: shop}
spec: {clusterIP: None, selector: {app: store}}
---
apiVersion: v1
kind: Service
metadata: {name: edge, namespace: shop}
spec: {type: LoadBalancer, selector: {app: web}, externalIPs: [192.0.2.7], ports: [{port: 443, nodePort: 30443}]}
---
apiVersion: v1
kind: Service
metadata: {name: waiting, namespace: shop}
spec: {type: LoadBalancer, ports: [{port: 53, protocol: UDP, nodePort: 30053}]}
---
apiVersion: v1
kind: Service
metadata: {name: node-port, namespace: shop}
spec: {type: NodePort, selector: {app: web}, ports: [{port: 80, nodePort: 30080}]}
---
apiVersion: v1
kind: Service
metadata: {name: outside, namespace: shop}
spec: {type: ExternalName, externalName: shop.example.com}
---
apiVersion: v1
kind: Endpoints
metadata: {name: by-hand, namespace: shop}
subsets: [{addresses: [{ip: 192.0.2.1}, {ip: 192.0.2.2}, {ip: 192.0.2.3}, {ip: 192.0.2.4}], ports: [{port: 80}]}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: by-hand-6, namespace: shop}
addressType: IPv6
ports: [{name: a, port: 1}, {name: b}, {name: c, port: 3}, {name: d, port: 4}]
endpoints: [{addresses: ["2001:db8::1"]}, {addresses: ["2001:db8::2"]}, {addresses: ["2001:db8::3"]}, {addresses: ["2001:db8::4"]}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: by-hand-none, namespace: shop}
addressType: IPv4
endpoints: []
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: front, namespace: shop}
spec:
  ingressClassName: nginx
  tls: [{hosts: [a.example.com]}]
  rules: [{host: a.example.com}, {host: b.example.com}, {host: c.example.com}, {host: d.example.com}, {host: e.example.com}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: plain, namespace: shop}
spec: {defaultBackend: {service: {name: web, port: {number: 80}}}}
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: nginx}
spec: {controller: example.com/ingress, parameters: {apiGroup: acme.io, kind: Settings, name: nginx}}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: only-web, namespace: shop}
spec: {podSelector: {matchLabels: {app: web}, matchExpressions: [{key: tier, operator: Exists}]}}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: nobody, namespace: shop}
spec: {podSelector: {}}
---
apiVersion: networking.k8s.io/v1
kind: ServiceCIDR
metadata: {name: more}
spec: {cidrs: [10.200.0.0/24]}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: disk}
spec:
  capacity: {storage: 10Gi}
  accessModes: [ReadWriteMany, ReadWriteOnce, ReadOnlyMany]
  persistentVolumeReclaimPolicy: Retain
  storageClassName: slow
  hostPath: {path: /tmp/disk}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data, namespace: shop}
# Its class leaves the choice of a volume to a scheduler, and none runs.
spec: {volumeName: disk, accessModes: [ReadWriteOnce], storageClassName: slow, resources: {requests: {storage: 3Gi}}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: wanting, namespace: shop}
spec: {accessModes: [ReadWriteOncePod], storageClassName: fast, resources: {requests: {storage: 100Gi}}}
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: slow, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: example.com/disks
allowVolumeExpansion: true
volumeBindingMode: WaitForFirstConsumer
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: fast}
provisioner: example.com/disks
reclaimPolicy: Retain
---
apiVersion: storage.k8s.io/v1
kind: VolumeAttributesClass
metadata: {name: gold}
driverName: disks.example.com
parameters: {iops: "9000"}
---
apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata: {name: disks.example.com}
spec: {attachRequired: false, podInfoOnMount: true, volumeLifecycleModes: [Persistent, Ephemeral], tokenRequests: [{audience: a}, {audience: b}]}
---
apiVersion: storage.k8s.io/v1
kind: CSINode
metadata: {name: node-a}
spec: {drivers: [{name: disks.example.com, nodeID: a}]}
---
apiVersion: storage.k8s.io/v1
kind: CSIStorageCapacity
metadata: {name: room, namespace: kube-system}
storageClassName: slow
capacity: 5Ti
---
apiVersion: storage.k8s.io/v1
kind: VolumeAttachment
metadata: {name: attached}
spec: {attacher: disks.example.com, nodeName: node-a, source: {persistentVolumeName: disk}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web, namespace: shop}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  minReplicas: 2
  maxReplicas: 9
  metrics:
  - {type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 80}}}
  - {type: Pods, pods: {metric: {name: requests}, target: {type: AverageValue, averageValue: 1k}}}
  - {type: Object, object: {describedObject: {kind: Service, name: web}, metric: {name: hits}, target: {type: Value, value: 10k}}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: store, namespace: shop}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: StatefulSet, name: store}
  maxReplicas: 3
  metrics:
  - {type: External, external: {metric: {name: queue}, target: {type: AverageValue, averageValue: "30"}}}
  - {type: ContainerResource, containerResource: {name: memory, container: db, target: {type: AverageValue, averageValue: 500Mi}}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web, namespace: shop}
spec: {minAvailable: 50%, selector: {matchLabels: {app: web}}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: store, namespace: shop}
spec: {maxUnavailable: 1, selector: {matchLabels: {app: store}}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: reader, namespace: shop}
rules: [{apiGroups: [""], resources: [pods], verbs: [get]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: readers, namespace: shop}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: reader}
subjects:
- {kind: User, apiGroup: rbac.authorization.k8s.io, name: ann}
- {kind: User, apiGroup: rbac.authorization.k8s.io, name: bob}
- {kind: Group, apiGroup: rbac.authorization.k8s.io, name: staff}
- {kind: ServiceAccount, name: robot, namespace: shop}
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: urgent}
value: 1000000
preemptionPolicy: Never
---
apiVersion: node.k8s.io/v1
kind: RuntimeClass
metadata: {name: sandbox}
handler: gvisor
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {name: nobody, namespace: shop}
---
apiVersion: certificates.k8s.io/v1
kind: CertificateSigningRequest
metadata: {name: waiting}
spec:
  request: REQUEST
  signerName: example.com/signer
  usages: [client auth]
  expirationSeconds: 86400
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: checks}
webhooks:
- name: one.example.com
  admissionReviewVersions: [v1]
  sideEffects: None
  failurePolicy: Ignore
  clientConfig: {url: "https://127.0.0.1:1/"}
  rules: [{apiGroups: [nothing.example.com], apiVersions: ["*"], resources: ["*"], operations: [CREATE]}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata: {name: changes}
webhooks: []
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: small}
spec:
  paramKind: {apiVersion: v1, kind: ConfigMap}
  matchConstraints: {resourceRules: [{apiGroups: [nothing.example.com], apiVersions: ["*"], resources: ["*"], operations: [CREATE]}]}
  validations: [{expression: "true"}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: small}
spec: {policyName: small, validationActions: [Warn], paramRef: {name: settings, namespace: shop, parameterNotFoundAction: Allow}}
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: {name: v1beta1.metrics.example.com}
spec: {group: metrics.example.com, version: v1beta1, service: {name: web, namespace: shop}, groupPriorityMinimum: 100, versionPriority: 100, insecureSkipTLSVerify: true}
---
apiVersion: resource.k8s.io/v1
kind: DeviceClass
metadata: {name: gpu}
spec: {selectors: [{cel: {expression: "device.driver == 'gpu.example.com'"}}]}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaim
metadata: {name: gpu, namespace: shop}
spec: {devices: {requests: [{name: gpu, exactly: {deviceClassName: gpu}}]}}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata: {name: gpu, namespace: shop}
spec: {spec: {devices: {requests: [{name: gpu, exactly: {deviceClassName: gpu}}]}}}
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: node-a-gpu}
spec: {driver: gpu.example.com, nodeName: node-a, pool: {name: node-a, generation: 1, resourceSliceCount: 1}, devices: [{name: gpu-0}]}
---
apiVersion: v1
kind: Event
metadata: {name: old-form, namespace: shop}
involvedObject: {kind: Pod, name: web-1, namespace: shop, fieldPath: "spec.containers{web}"}
type: Warning
reason: BackOff
message: "  Back-off restarting failed container\\n"
source: {component: kubelet, host: node-a}
firstTimestamp: "2026-01-01T00:00:00Z"
lastTimestamp: "2026-02-01T00:00:00Z"
count: 17
---
apiVersion: events.k8s.io/v1
kind: Event
metadata: {name: new-form, namespace: shop}
regarding: {kind: Pod, name: web-2, namespace: shop}
type: Normal
reason: Scheduled
action: Binding
note: "assigned shop/web-2 to node-a\\nand a second line"
reportingController: default-scheduler
reportingInstance: scheduler-1
eventTime: "2026-01-01T00:00:00.000000Z"
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.acme.io}
spec:
  group: acme.io
  scope: Namespaced
  names: {plural: widgets, singular: widget, kind: Widget, shortNames: [wd], categories: [all]}
  versions:
  - name: v1beta1
    served: true
    storage: true
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
    additionalPrinterColumns: [{name: Old, type: string, jsonPath: .spec.size}]
  - name: v1
    served: true
    storage: false
    selectableFields: [{jsonPath: .spec.color}]
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true, properties: {spec: {type: object, x-kubernetes-preserve-unknown-fields: true, properties: {color: {type: string}}}}}}
    subresources: {status: {}}
    additionalPrinterColumns:
    - {name: Size, type: integer, jsonPath: .spec.size}
    - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status'}
    - {name: Since, type: date, jsonPath: .spec.since}
    - {name: Active, type: boolean, jsonPath: .spec.on, priority: 1}
    - {name: Share, type: number, jsonPath: .spec.share, priority: 1}
    - {name: Parts, type: string, jsonPath: .spec.parts, priority: 1}
    - {name: Color, type: string, jsonPath: .spec.color}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: gadgets.acme.io}
spec:
  group: acme.io
  scope: Cluster
  names: {plural: gadgets, singular: gadget, kind: Gadget}
  preserveUnknownFields: false
  versions:
  - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {spec: {type: object}}}}}
`;

const container = (name: string, state: string, more = ''): string =>
  `{name: ${name}, image: one, imageID: one, ready: false, restartCount: 0, state: {${state}}${more}}`;
const up = (name: string): string =>
  `{name: ${name}, image: one, imageID: one, ready: true, started: true, restartCount: 0, state: {running: {startedAt: "2026-01-01T00:00:00Z"}}}`;
const waitingFor = (reason: string): string => `waiting: {reason: ${reason}}`;
const endedWith = (exitCode: number, reason = ''): string =>
  `terminated: {exitCode: ${exitCode}, startedAt: "2026-01-01T00:00:00Z", finishedAt: "2026-01-02T00:00:00Z"${reason === '' ? '' : `, reason: ${reason}`}}`;
const crashed = 'lastState: {terminated: {exitCode: 1, finishedAt: "2026-02-01T00:00:00Z"}}';

interface PodCase {
  readonly name: string;
  readonly spec?: string;
  readonly status: string;
}

const twoInits = 'initContainers: [{name: i, image: one}, {name: j, image: one}]';
const sidecar = 'initContainers: [{name: i, image: one}, {name: s, image: one, restartPolicy: Always}]';
const statuses = (...texts: readonly string[]): string => `containerStatuses: [${texts.join(', ')}]`;
const initStatuses = (...texts: readonly string[]): string => `initContainerStatuses: [${texts.join(', ')}]`;

/** Pods with the containers a and b. There is one pod for each state that kubectl shows with its own word. */
const podCases: readonly PodCase[] = [
  {
    name: 'running',
    spec: 'readinessGates: [{conditionType: example.com/warm}, {conditionType: example.com/fed}]',
    status: `phase: Running, podIP: 10.1.0.1, podIPs: [{ip: 10.1.0.1}, {ip: "fd00::1"}], conditions: [{type: Ready, status: "True"}, {type: example.com/warm, status: "True"}], ${statuses(up('a'), up('b'))}`,
  },
  {
    name: 'crashing',
    status: `phase: Running, ${statuses(up('a'), `{name: b, image: one, imageID: one, ready: false, restartCount: 12, state: {${waitingFor('CrashLoopBackOff')}}, ${crashed}}`)}`,
  },
  {
    name: 'pulling',
    status: `phase: Pending, ${statuses(container('a', waitingFor('ImagePullBackOff')), container('b', waitingFor('ContainerCreating')))}`,
  },
  {
    name: 'half-done',
    status: `phase: Running, ${statuses(container('a', endedWith(0, 'Completed')), up('b'))}`,
  },
  {
    name: 'half-ready',
    status: `phase: Running, conditions: [{type: Ready, status: "True"}], ${statuses(container('a', endedWith(0, 'Completed')), up('b'))}`,
  },
  {
    name: 'done',
    status: `phase: Succeeded, ${statuses(container('a', endedWith(0, 'Completed')), container('b', endedWith(0, 'Completed')))}`,
  },
  {
    name: 'failed',
    status: `phase: Failed, ${statuses(container('a', endedWith(3)), container('b', endedWith(0, 'Completed')))}`,
  },
  {
    name: 'killed',
    status: `phase: Failed, ${statuses(container('a', endedWith(137, 'OOMKilled')), up('b'))}`,
  },
  {
    name: 'signalled',
    status: `phase: Failed, ${statuses(container('a', 'terminated: {exitCode: 0, signal: 9}'), up('b'))}`,
  },
  {
    name: 'evicted',
    status: 'phase: Failed, reason: Evicted, message: "The node was low on resource: memory."',
  },
  { name: 'gated', spec: 'schedulingGates: [{name: example.com/wait}]', status: 'phase: Pending' },
  { name: 'nominated', status: 'phase: Pending, nominatedNodeName: node-b' },
  {
    name: 'init-first',
    spec: twoInits,
    status: `phase: Pending, ${initStatuses(up('i'), container('j', waitingFor('PodInitializing')))}`,
  },
  {
    name: 'init-second',
    spec: twoInits,
    status: `phase: Pending, ${initStatuses(container('i', endedWith(0, 'Completed')), up('j'))}`,
  },
  {
    name: 'init-crashing',
    spec: twoInits,
    status: `phase: Pending, ${initStatuses(`{name: i, image: one, imageID: one, ready: false, restartCount: 4, state: {${waitingFor('CrashLoopBackOff')}}, ${crashed}}`)}`,
  },
  {
    name: 'init-failed',
    spec: twoInits,
    status: `phase: Pending, ${initStatuses(container('i', endedWith(2)))}`,
  },
  {
    name: 'init-error',
    spec: twoInits,
    status: `phase: Failed, ${initStatuses(container('i', endedWith(2, 'Error')))}`,
  },
  {
    name: 'sidecar',
    spec: sidecar,
    status: `phase: Running, conditions: [{type: Initialized, status: "True"}, {type: Ready, status: "True"}], ${initStatuses(`{name: i, image: one, imageID: one, ready: true, restartCount: 5, state: {${endedWith(0, 'Completed')}}}`, up('s'))}, ${statuses(up('a'), up('b'))}`,
  },
  {
    name: 'sidecar-crashing',
    spec: sidecar,
    status: `phase: Running, conditions: [{type: Initialized, status: "True"}], ${initStatuses(container('i', endedWith(0, 'Completed')), `{name: s, image: one, imageID: one, ready: false, restartCount: 3, state: {${waitingFor('CrashLoopBackOff')}}, ${crashed}}`)}, ${statuses(up('a'), up('b'))}`,
  },
  { name: 'lost', status: `phase: Running, reason: NodeLost, ${statuses(up('a'), up('b'))}` },
  { name: 'leaving', status: `phase: Running, ${statuses(up('a'), up('b'))}` },
  {
    name: 'leaving-done',
    status: `phase: Succeeded, ${statuses(container('a', endedWith(0, 'Completed')))}`,
  },
  { name: 'untold', status: 'phase: Unknown' },
];

/** Pods that were deleted, but are kept by a finalizer. */
export const deletedPods: readonly string[] = ['lost', 'leaving', 'leaving-done'];

export const podManifests = podCases
  .map(
    ({ name, spec }) => `
apiVersion: v1
kind: Pod
metadata: {name: ${name}, namespace: shop, labels: {state: ${name}}${deletedPods.includes(name) ? ', finalizers: [example.com/hold]' : ''}}
spec: {${name === 'gated' || name === 'nominated' ? '' : 'nodeName: node-a, '}containers: [{name: a, image: one}, {name: b, image: two}]${spec === undefined ? '' : `, ${spec}`}}`,
  )
  .join('\n---');

export const nodeManifests = `
apiVersion: v1
kind: Node
metadata: {name: node-a, labels: {node-role.kubernetes.io/control-plane: "", node-role.kubernetes.io/edge: "", kubernetes.io/role: storage, disk: ssd, zone: a}}
---
apiVersion: v1
kind: Node
metadata: {name: node-b, labels: {disk: ssd, zone: a}}
spec: {unschedulable: true}
---
apiVersion: v1
kind: Node
metadata: {name: node-new}
`;

/** Input for `kubectl apply --server-side --subresource=status`. */
export const statusManifests = `
apiVersion: v1
kind: Node
metadata: {name: node-a}
status:
  conditions: [{type: Ready, status: "True"}]
  addresses: [{type: Hostname, address: node-a}, {type: InternalIP, address: 10.0.0.1}, {type: ExternalIP, address: 192.0.2.1}]
  nodeInfo: {machineID: "", systemUUID: "", bootID: "", kernelVersion: 6.12.1, osImage: "Debian GNU/Linux 13 (trixie)", containerRuntimeVersion: "containerd://2.1.0", kubeletVersion: v1.34.3, kubeProxyVersion: "", operatingSystem: linux, architecture: amd64}
---
apiVersion: v1
kind: Node
metadata: {name: node-b}
status: {conditions: [{type: Ready, status: Unknown}]}
---
apiVersion: v1
kind: Service
metadata: {name: edge, namespace: shop}
status: {loadBalancer: {ingress: [{ip: 198.51.100.20}, {hostname: a-balancer-with-a-long-name.example.com}]}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: front, namespace: shop}
status: {loadBalancer: {ingress: [{hostname: a-balancer-with-a-long-name.example.com}, {ip: 198.51.100.20}]}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web, namespace: shop}
status:
  desiredReplicas: 4
  currentReplicas: 3
  currentMetrics: [{type: Resource, resource: {name: cpu, current: {averageUtilization: 40, averageValue: 100m}}}]
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: stopped, namespace: shop}
status: {lastScheduleTime: "2026-01-01T00:00:00Z"}
---
apiVersion: storage.k8s.io/v1
kind: VolumeAttachment
metadata: {name: attached}
status: {attached: true}
${podCases
  .map(
    ({ name, status }) => `---
apiVersion: v1
kind: Pod
metadata: {name: ${name}, namespace: shop}
status: {${status}}
`,
  )
  .join('')}`;

/** Objects of the kinds that `shopManifests` defines. */
export const customObjects = `
apiVersion: acme.io/v1
kind: Widget
metadata: {name: full, namespace: shop, labels: {app: web}}
spec: {size: 12, since: "2025-12-01T00:00:00Z", on: true, share: 0.25, color: red, parts: [{name: "a<b"}, 2, "three"]}
---
apiVersion: acme.io/v1
kind: Widget
metadata: {name: bare, namespace: shop}
---
apiVersion: acme.io/v1
kind: Widget
metadata: {name: odd, namespace: default}
spec: {size: many, since: yesterday, on: "yes", share: 3, parts: {b: 1, a: null}}
---
apiVersion: acme.io/v1
kind: Gadget
metadata: {name: one}
`;
