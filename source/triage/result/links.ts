/** The conditions for a working cluster. Each link depends on the links before it. */

export const linkLabels = {
  host: 'host',
  member: 'member',
  peers: 'peers',
  membership: 'membership',
  consensus: 'consensus',
  'api-server': 'API server',
  endpoint: 'endpoint',
  controllers: 'controllers',
  essentials: 'essentials',
} as const;

export type LinkId = keyof typeof linkLabels;

export const linkIds = Object.keys(linkLabels) as readonly LinkId[];

/** The position of a link in the chain. A risk has no link, and comes after all links. */
export const rankLink = (id: LinkId | undefined): number =>
  id === undefined ? linkIds.length : linkIds.indexOf(id);

export const isKubernetesLink = (id: LinkId | undefined): boolean =>
  id !== undefined && rankLink(id) >= rankLink('api-server');
