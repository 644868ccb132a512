/** The cause and the remedy of each entry of the catalogue, in Markdown. Causes in the data share their remedy. */
export const chineseTexts = {
  'disk-full': ['磁盘已满。', '在数据目录所在的文件系统上释放空间或 inode。不要删除 member/ 下的任何文件。'],
  'read-only-directory': ['数据目录是只读的。', '在 dmesg 中查找磁盘错误，检查文件系统，再以读写方式挂载。'],
  'disk-error': ['磁盘或文件系统故障。', '查看 dmesg。修复文件系统之前，先把数据目录复制到完好的磁盘。'],
  'out-of-memory': ['无法再分配内存。', '释放本机内存，或提高 etcd 的内存上限。'],
  'open-files': ['允许打开的文件数不够。', '提高 etcd 或容器运行时的 unit 中的 `LimitNOFILE`。'],
  'address-missing': [
    '本机没有它要监听的地址。',
    '恢复本机原来的地址；或修改参数、证书和该成员的 peer URL。',
  ],
  'port-in-use': ['端口被其他进程占用。', '用 `ss -ltnp` 找到该进程，停止它或让它改用其他端口。'],
  'port-forbidden': ['无权监听端口。', '在 SELinux 或 AppArmor 中放行该端口，或使用大于 1023 的端口。'],
  'data-locked': ['数据被其他进程锁定。', '停止使用同一数据目录的另一个 etcd。'],
  'key-mismatch': ['私钥与证书不匹配。', '放回匹配的私钥，或重新签发证书。'],
  'certificate-file': [
    '证书或私钥文件不可用。',
    '放回该文件，确保 etcd 的用户可读并已挂载到容器中；或修正指向它的参数。',
  ],
  'config-file': ['无法读取配置文件。', '修正 `--config-file` 指定的文件。'],
  'wrong-owner': [
    '无权使用数据目录。',
    '把数据目录的属主改为 etcd 的用户，权限设为 700。属主无误时检查 SELinux 和挂载。',
  ],
  'version-mismatch': [
    '数据来自更新版本的 etcd。',
    '启动写入这些数据的版本。如需回退，再按 etcd 的降级流程操作。',
  ],
  'cluster-version': ['版本与集群不兼容。', '使用与其他成员相同的次版本。'],
  'v2-data': [
    '存在此版本不接受的 v2 数据。',
    '退回 etcd 3.5 并加上 --enable-v2，再按 `etcdscope check upgrade 3.6` 的提示清除 v2 数据。',
  ],
  'leftover-learners': [
    '数据库中的 learner 数量超过上限。',
    '若发生在升级到 3.6 之后：退回 3.5.26 或更高的补丁版本以修复成员列表，再重新升级。否则提高 `--max-learners`。',
  ],
  'stale-database': ['数据库比 Raft 快照旧，或已丢失。'],
  'missing-database': ['数据库丢失。'],
  'damaged-database': ['数据库损坏。'],
  'mixed-wal': ['WAL 中混有两个成员的文件。'],
  'missing-wal': ['WAL 缺少文件或条目。'],
  'damaged-wal': ['WAL 损坏。'],
  'damaged-raft-snapshot': ['WAL 与 Raft 快照不匹配。'],
  'lost-entries': ['丢失了已向 leader 确认过的条目。'],
  'inconsistent-data': ['数据与其他成员不一致。'],
  'empty-directory': ['数据目录为空，但集群中已有此成员。'],
  'removed-member': ['此成员已被移出集群。'],
  'member-list': [
    '`--initial-cluster` 与成员列表不一致。',
    '若列表中没有此成员，先添加它；再把 `--initial-cluster` 设为与列表完全一致。',
  ],
  'peers-unreachable': [
    '要加入集群，但没有成员响应。',
    '检查 `--initial-cluster` 中的成员是否在运行、到其 peer 端口的网络，以及 peer 证书。',
  ],
  'initial-cluster': [
    '`--initial-cluster` 与它的名称或 peer URL 不符。',
    '在 `--initial-cluster` 中只列出此成员一次，并与 `--name` 和 `--initial-advertise-peer-urls` 一致。',
  ],
  'unknown-flag': [
    '使用了此版本没有的参数。',
    '删除或修正该参数。3.6 移除了 `--enable-v2` 和 `--proxy*`，3.7 移除了所有 `--experimental-*` 参数。',
  ],
  'conflicting-flags': ['两项设置互相冲突。', '只保留其中一项。同一设置不能既是参数又是 `ETCD_*` 环境变量。'],
  'invalid-flag': ['某项设置无效。', '修正消息中指出的设置。'],
  'other-token': [
    'token 与数据不匹配。',
    '给 k3s 或 RKE2 提供创建集群时的 token：见其他 server 或备份的数据目录中的 server/token。',
  ],
  'missing-file': ['缺少所需的文件。', '放回该文件，或修正指向它的设置。'],
  'cannot-execute': ['程序无法启动。', '确认程序存在且适用于本机 CPU，并确认 unit 中的用户和目录存在。'],
  'other-cluster': ['cluster ID 与其他成员不同。'],
  'certificate-expired': ['peer 证书已过期，或时钟不准。', '检查各成员的时钟，并更新已过期的 peer 证书。'],
  'certificate-authority': [
    '成员之间信任的 CA 不同。',
    '所有 peer 证书都应由每个成员的 `--peer-trusted-ca-file` 中的 CA 签发。',
  ],
  'certificate-names': ['peer 证书缺少成员的地址。', '为该地址的成员重新签发 peer 证书，并把地址写入 SAN。'],
  'certificate-rejected': [
    'peer 证书被拒绝。',
    '检查 peer 证书的有效期、SAN 和 CA，并确认它可同时用于服务端和客户端。对端的日志会指出具体原因。',
  ],
  'peer-scheme': [
    '成员之间对是否使用 TLS 不一致。',
    '`--listen-peer-urls` 与成员列表中的 peer URL 应使用相同的协议（http 或 https）。',
  ],
  'database-locked': [
    '数据库被锁定，或打开很慢。',
    '停止其他打开了 member/snap/db 的进程。若没有这样的进程，请等待：大数据库在慢盘上需要几分钟。',
  ],
  'not-a-member': [
    '它的名称或地址不在成员列表中。',
    '恢复本机原来的名称和地址。否则让它重新加入；若它是唯一的 server，则带 `--cluster-reset` 运行一次。',
  ],
  'no-quorum': [
    '正在运行，等待 quorum。',
    '启动其他成员。若它们已在运行，检查到其 peer 端口的网络和 peer 证书。',
  ],
  'kubelet-swap': [
    'swap 已开启，kubelet 无法启动。',
    '用 `swapoff -a` 关闭 swap，并修改 /etc/fstab；或在 kubelet 的配置中设置 `failSwapOn: false`。',
  ],
  'kubelet-certificate': [
    'kubelet 的客户端证书已过期。',
    '生成新的 kubelet.conf，`kubeadm certs renew` 不会更新它。在 kubeadm 的节点上，`etcdscope triage` 会给出命令。',
  ],
  'kubelet-kubeconfig': [
    'kubelet 的 kubeconfig 不可用。',
    '恢复它的 kubeconfig 及其引用的证书，或用 `kubeadm kubeconfig user` 重新生成。没有 bootstrap-kubelet.conf 是正常的。',
  ],
  'runtime-without-cri': [
    '容器运行时没有提供 CRI。',
    '从 /etc/containerd/config.toml 的 `disabled_plugins` 中删除 `"cri"`，修正 containerd 日志中关于该插件的错误，再重启 containerd。需要 1.6 或更高版本。',
  ],
  'runtime-down': ['容器运行时没有运行。', '启动容器运行时，或给 kubelet 配置正确的 socket。'],
  'kubelet-config': [
    'kubelet 的配置不可用。',
    '修正或恢复配置文件，诊断结果会给出其路径。其他节点上有副本。',
  ],
  'kubelet-flag': ['kubelet 使用了未知的参数。', '从 kubelet 的 unit、环境变量文件或配置中删除它。'],
  'kubelet-cgroup-v1': [
    '本机使用 cgroup v1，kubelet 拒绝启动。',
    '改用 cgroup v2 启动，或在 kubelet 的配置中设置 `failCgroupV1: false`。',
  ],
  'kubelet-checkpoint': [
    'kubelet 无法使用它的某个 checkpoint 文件。',
    '把消息中指出的文件移出 /var/lib/kubelet，然后重启 kubelet。它会写一个新文件；绑定了 CPU 或设备的 pod 之后需要重启。',
  ],
  'kubelet-cgroups': [
    'kubelet 无法设置 cgroup。',
    '如果消息指出的是预留的 cgroup，请创建它，或改正 kubelet 的设置。如果指出的是 driver 或控制器，请让 kubelet 和容器运行时使用相同的 cgroup driver，并启用这些控制器。',
  ],
  'invalid-manifest': ['kubelet 拒绝了 etcd 的 manifest。', '修正 manifest。kubelet 会自动重新读取。'],
  'image-missing': ['无法拉取镜像。', '修正 manifest 中的镜像，确保镜像仓库可达，或在本机导入镜像。'],
  'pod-not-created': ['kubelet 无法创建容器。', '在 manifest 或容器运行时中修正消息指出的问题。'],
  'probe-failed': [
    '探针失败，kubelet 停止了 etcd。',
    '比较 manifest 中探针的地址与 `--listen-metrics-urls`。若两者一致，说明 etcd 不健康或太慢：检查磁盘，或提高 `failureThreshold`。',
  ],
  'stopped-repeatedly': [
    'etcd 没有报错，但 kubelet 反复停止它。',
    '让 kubelet 和容器运行时使用相同的 cgroup driver（/etc/containerd/config.toml 中的 `SystemdCgroup`），并检查 manifest 中的探针。',
  ],
  'unit-environment': ['unit 的环境变量文件丢失。', '恢复 unit 中 `EnvironmentFile=` 指定的文件。'],
  'unit-dependency': [
    '它依赖的 unit 启动失败。',
    '用 `systemctl --failed` 找到该 unit。它常常是数据盘的挂载。',
  ],
  'start-limit': [
    'systemd 已放弃重启它。',
    '排除失败的原因，再用 `systemctl reset-failed` 重置启动次数限制。',
  ],
  'oom-killed': [
    '内存不足，内核杀死了 etcd。',
    '提高 etcd 的内存上限，或释放本机内存。常见原因是很大的范围查询。',
  ],
};
