/** The entrance for a plan, a command or a pane that probes the cluster by itself, and needs no diagnosis. */

export { compareData } from './collect/cluster/compare-data.js';
export { MetricsReader } from './collect/cluster/metrics-reader.js';
export { readWithQuorum } from './collect/cluster/read-status.js';
export type { Probe } from './collect/define-probe.js';
export { addResults, type ProbeFields } from './collect/host/each-installation.js';
export { addHostReport, type ExaminedStart, type ReadHost } from './collect/host/host-report.js';
export { createHostProbes, readSqlStore } from './collect/host/probes.js';
export { skipUnrelatedHost } from './collect/host/related-host.js';
export { LoadSampler } from './collect/load/load-sampler.js';
export { type ObservePorts, probeCluster } from './collect/probe-cluster.js';
export { probes } from './collect/probe-list.js';
export { requestStatus } from './collect/requests.js';
