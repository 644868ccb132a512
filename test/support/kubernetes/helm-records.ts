import { gunzipSync, gzipSync } from 'node:zlib';
import { entry, field, stored } from './wire-writer.js';

/** The record that Helm 4.2.0 wrote for revision 2 of `web` in `installReleases`, at 2026-12-26T17:11:58Z. */
export const upgradedRelease = `
H4sIAAAAAAAC/5RT72/aSBD9V6y5r8b1DwxlpX440gRIc4nSgAGfT9V6d7Ed9pe8ayip+N9PNgdc1UpVpf1gz+y+eTPvzTeQWDBAsGc5uFDJ
jQL0DTZVbewXyjRXB0YBQeiHg14Q9sLBPBiiIEBx7EWjYd/3+/1RCi5w/KsH773BcDjoB3EUtA8oM6SutK2UBAQLXdSYMocooTmzDFwwFtvG
AIILqgtSWdaGHlThVNLZV7bMpGFESdrT2Ji9qmkm4egCKXFt21YEs5hii9vv/3o1VtVthR2rzam870VeAC5gXSWX4C7sIvoaCby+F7boXJEt
INlw7oJlQnPc8fr7UuISfPf4NL998exX2/bc8YD5ZCRnE97MplTTSfGJRaZ44GmZTxNODvF+vXp8o+HokN6MR5tn9QFcEIraqkP+cbB9b+jH
rRj9OIWj+xMOhpGaWe+ABb+yWK/GOhHJgYR8l7+qgr7efsIhb9KPqliEySsRiX8jAk4nd9v16nP5VKhiNonLfLkYzKZ2OLuJl+vl1yBd/dXk
4s6mL+P3s8lnnoq7IJ8+Fw/8nueTpCThopmf8qPNs36j03udC3p7wZyOSxI9Rnl0v32qxkN2+LNJxJ2hy+TtQV5zs2kwuik+/N40/nFhh3nT
inNSy5CSCfz93xXO9/2g152576PutF7dVPyK8KviwVUKIEpuqqK13tmdrf2+9yu4UDPNK4INoOjogsCy2jBjAUGv18vkH86LamrCkNMZ991P
dc3k1bvI2QWZ3FaSIuelu5LJ8xqgTDpOaxDk7FmeSWPrShYfz5kzKeT8sFWZ/P/KhG5nM6MxaUeBtTanbeGHL4LZUnWdGgzHfwMAAP//Qc+j
nGMEAAA=`.replaceAll('\n', '');

/** The same release with other members in its JSON. */
export function changeRelease(version: number, info: Readonly<Record<string, string>>): string {
  const release = JSON.parse(gunzipSync(Buffer.from(upgradedRelease, 'base64')).toString());
  const changed = { ...release, version, info: { ...release.info, ...info } };
  return gzipSync(JSON.stringify(changed)).toString('base64');
}

/** A record as an API server stores it. Both kinds have `metadata` in field 1 and `data` in field 2. */
export function storeRecord(kind: 'Secret' | 'ConfigMap', revision: number, release: string): Buffer {
  const metadata = field(1, field(1, `sh.helm.release.v1.web.v${revision}`), field(3, 'apps'));
  return stored('v1', kind, metadata, entry(2, 'release', release));
}
