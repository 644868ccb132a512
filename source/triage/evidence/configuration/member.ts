import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import type { MemberSetup } from '../../../host/launch.js';
import type { Sources } from '../../../host/setting-sources.js';

/** The settings of this host's member, and the files that they come from. */
export interface ConfiguredMember extends MemberSetup {
  readonly etcd: HostEtcd;
  readonly sources: Sources;
  /** True when a distribution writes etcd's settings, makes its certificates and sets owners at each start. */
  readonly isManaged: boolean;
}
