# Hourly backups of a kubeadm cluster's etcd, on the disk of one master. See "With a CronJob" in backup.md.
# Set the image and the node, and create /var/backups/etcd on that node.
# To save off the node, give --dir an s3:// URL, and set the AWS_* variables from a Secret.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: etcdscope-backup
  namespace: kube-system
spec:
  schedule: "7 * * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # Exit code 2 means "saved, but read the log". A retry would save another backup and fail again.
      backoffLimit: 0
      # A pod that cannot start must not block the later runs.
      activeDeadlineSeconds: 1800
      template:
        spec:
          restartPolicy: Never
          # The backups and the state are on this node's disk, so every run needs the same node.
          nodeSelector:
            kubernetes.io/hostname: MASTER
          tolerations:
            - key: node-role.kubernetes.io/control-plane
              effect: NoSchedule
          # The member is reached at 127.0.0.1.
          hostNetwork: true
          automountServiceAccountToken: false
          containers:
            - name: backup
              image: registry.example.com/etcdscope:0.7.0
              args: [snapshot, save, --dir, /host/var/backups/etcd, --keep, 7d]
              env:
                - { name: ETCDSCOPE_ROOT, value: /host }
                - { name: XDG_STATE_HOME, value: /host/var/lib }
              resources:
                requests: { cpu: 100m, memory: 128Mi }
              securityContext:
                # etcd's keys belong to root.
                runAsUser: 0
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: { drop: [ALL] }
              volumeMounts:
                - { name: kubernetes, mountPath: /host/etc/kubernetes, readOnly: true }
                - { name: data, mountPath: /host/var/lib/etcd, readOnly: true }
                - { name: backups, mountPath: /host/var/backups/etcd }
                - { name: state, mountPath: /host/var/lib/etcdscope }
                - { name: tmp, mountPath: /tmp }
          volumes:
            # etcd's manifest and certificates.
            - name: kubernetes
              hostPath: { path: /etc/kubernetes, type: Directory }
            # Shows which disk is etcd's, so that a backup leaves room there.
            - name: data
              hostPath: { path: /var/lib/etcd, type: Directory }
            # Not DirectoryOrCreate: the directory may be on a disk that is not mounted.
            - name: backups
              hostPath: { path: /var/backups/etcd, type: Directory }
            # Records which backups this job has saved, and which ones --keep must not remove.
            # Without this state, the job would also not notice a re-initialized cluster.
            - name: state
              hostPath: { path: /var/lib/etcdscope, type: DirectoryOrCreate }
            - name: tmp
              emptyDir: {}
