#!/usr/bin/env bash
# One node of kubernetes-cluster.sh, under confine.sh. Arguments: the cluster's directory, the node's number, and the unpacked Debian packages.
set -euo pipefail
cluster=$1 number=$2 debian=$3
hostname "node-$number"
until ip link show eth0 >/dev/null 2>&1; do sleep 0.1; done
ip address add "10.70.0.1$number/24" dev eth0
ip link set eth0 up
ip route add default via 10.70.0.1
sysctl -qw net.ipv4.ip_forward=1 net.ipv4.conf.all.send_redirects=0
mount --bind "$cluster/volumes" /srv
mount -o remount,bind,rw /srv

mkdir cni
cat >cni/pods.conflist <<END
{"cniVersion": "1.0.0", "name": "pods", "plugins": [{"type": "bridge", "bridge": "cni0", "isDefaultGateway": true, "hairpinMode": true,
  "ipam": {"type": "host-local", "subnet": "10.71.$number.0/24"}}]}
END
cat >containerd.toml <<END
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt", $(printf '"io.containerd.snapshotter.v1.%s", ' aufs btrfs devmapper zfs)]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "pause:local"
restrict_oom_score_adj = true # No process is better protected from the OOM killer than the test.
disable_apparmor = true
cni = {bin_dir = "$debian/usr/lib/cni", conf_dir = "$PWD/cni"}
END
# The kubelet keeps to this cgroup namespace, and neither raises a limit nor frees the machine's resources.
cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {anonymous: {enabled: false}, webhook: {enabled: false}, x509: {clientCAFile: $cluster/cert.pem}}
authorization: {mode: AlwaysAllow}
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
cgroupRoot: /
enforceNodeAllocatable: []
failCgroupV1: false
oomScoreAdj: 0
maxOpenFiles: $(ulimit -Hn)
makeIPTablesUtilChains: false
evictionHard: {memory.available: 0%, nodefs.available: 0%, nodefs.inodesFree: 0%, imagefs.available: 0%}
imageGCHighThresholdPercent: 100
volumePluginDir: /var/lib/kubelet/volume-plugins
syncFrequency: 10s
resolvConf: ""
clusterDNS: [10.70.0.1]
clusterDomain: cluster.local
END
cat >proxy.yaml <<END
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
clientConnection: {kubeconfig: $cluster/kubeconfig}
mode: nftables
clusterCIDR: 10.71.0.0/16
oomScoreAdj: 0
conntrack: {maxPerCore: 0, tcpEstablishedTimeout: 0s, tcpCloseWaitTimeout: 0s}
END

containerd --config containerd.toml >containerd.log 2>&1 &
until ctr version >/dev/null 2>&1; do sleep 0.3; done
for image in "$cluster"/images/*.tar; do ctr --namespace k8s.io images import "$image"; done
kubelet --config kubelet.yaml --kubeconfig "$cluster/kubeconfig" --node-ip "10.70.0.1$number" >kubelet.log 2>&1 &
kube-proxy --config proxy.yaml >proxy.log 2>&1 &
wait
