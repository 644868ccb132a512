/** Converts the fields that Kubernetes has moved or renamed on the way from a beta version to a later version. */

import { type KubeMap, type KubeTree, listAt, mapAt, valueAt } from '../../codec/tree.js';
import { changeAt, changeItems, changeMap, removeAt, withoutMembers } from '../change-tree.js';

/** Returns other kinds and versions unchanged. */
export function convertFields(
  kind: string,
  { from, to }: { readonly from: string; readonly to: string },
  tree: KubeMap,
): KubeMap {
  const isFlatDeviceApi = (apiVersion: string) => /\/(?:v1alpha3|v1beta1)$/u.test(apiVersion);
  const leavesFlatDeviceApi = isFlatDeviceApi(from) && !isFlatDeviceApi(to);
  const isToV1 = to.endsWith('/v1');
  switch (kind) {
    case 'ResourceClaim':
      return leavesFlatDeviceApi ? convertClaim(tree) : tree;
    case 'ResourceClaimTemplate':
      return leavesFlatDeviceApi ? changeMap(tree, ['spec'], convertClaim) : tree;
    case 'ResourceSlice':
      return leavesFlatDeviceApi ? changeAt(tree, ['spec', 'devices'], changeItems(convertDevice)) : tree;
    case 'Ingress':
      return isToV1 ? changeMap(tree, ['spec'], convertIngress) : tree;
    case 'PodDisruptionBudget':
      return isToV1 ? convertBudget(tree) : tree;
    case 'PriorityLevelConfiguration':
      return isToV1 ? changeMap(tree, ['spec', 'limited'], convertShares) : tree;
    default:
      return tree;
  }
}

const renameMember = (map: KubeMap, old: string, name: string): KubeMap =>
  new Map(Array.from(map, ([each, value]) => [each === old ? name : each, value]));

const convertClaim = (claim: KubeMap): KubeMap =>
  changeAt(claim, ['spec', 'devices', 'requests'], changeItems(convertRequest));

/** A request has either alternatives, or the fields that later versions keep in `exactly`. */
function convertRequest(request: KubeMap): KubeMap {
  const alternatives = listAt(request, 'firstAvailable');
  return new Map<string, KubeTree>([
    ['name', request.get('name') ?? ''],
    alternatives.length > 0
      ? ['firstAvailable', alternatives]
      : ['exactly', withoutMembers(request, new Set(['name']))],
  ]);
}

const convertDevice = (device: KubeMap): KubeMap =>
  new Map([...removeAt(device, 'basic'), ...mapAt(device, 'basic')]);

function convertIngress(spec: KubeMap): KubeMap {
  const convertPath = (path: KubeMap): KubeMap =>
    new Map([['pathType', 'ImplementationSpecific'], ...changeMap(path, ['backend'], convertBackend)]);
  const convertRule = (rule: KubeMap) => changeAt(rule, ['http', 'paths'], changeItems(convertPath));
  const renamed = renameMember(changeMap(spec, ['backend'], convertBackend), 'backend', 'defaultBackend');
  return changeAt(renamed, ['rules'], changeItems(convertRule));
}

function convertBackend(backend: KubeMap): KubeMap {
  const resource = backend.get('resource');
  if (resource !== undefined) {
    return new Map([['resource', resource]]);
  }
  const port = backend.get('servicePort') ?? 0;
  const service = new Map<string, KubeTree>([
    ['name', backend.get('serviceName') ?? ''],
    ['port', new Map([[typeof port === 'string' ? 'name' : 'number', port]])],
  ]);
  return new Map([['service', service]]);
}

/** An empty selector selects no pod in v1beta1, and every pod in v1. A missing one selects none in both. */
function convertBudget(tree: KubeMap): KubeMap {
  const selector = valueAt(tree, 'spec', 'selector');
  const isEmpty = mapAt(selector, 'matchLabels').size + listAt(selector, 'matchExpressions').length === 0;
  return isEmpty ? removeAt(tree, 'spec', 'selector') : tree;
}

const convertShares = (limited: KubeMap): KubeMap =>
  renameMember(limited, 'assuredConcurrencyShares', 'nominalConcurrencyShares');
