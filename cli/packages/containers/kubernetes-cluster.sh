# shellcheck shell=bash
# Runs Kubernetes in the namespaces of confine.sh. Node N has the address 10.70.0.1N and the pods 10.71.N.0/24, and Services are in 10.72.0.0/24.
# shellcheck source=cli/packages/containers/common.sh
[ -n "${here:-}" ] || source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

# Writes images/$1.tar, an image with the tags $2 and the configuration $3, from the directory "layer".
make_image() {
  tar --create --file layer.tar --directory layer .
  echo "{\"architecture\": \"$(dpkg --print-architecture)\", \"os\": \"linux\", \"config\": $3,
    \"rootfs\": {\"type\": \"layers\", \"diff_ids\": [\"sha256:$(sha256sum <layer.tar | cut -c 1-64)\"]}}" >config.json
  echo "[{\"Config\": \"config.json\", \"RepoTags\": $2, \"Layers\": [\"layer.tar\"]}]" >manifest.json
  tar --create --remove-files --file "images/$1.tar" manifest.json config.json layer.tar
  rm -r layer
}

# Debian's static programs stand in for the two public images.
make_images() {
  local applet
  install -D "$debian/usr/bin/catatonit" layer/catatonit
  make_image pause '["pause:local"]' '{"Entrypoint": ["/catatonit", "-P"], "User": "65535"}'
  install -D "$debian/bin/busybox" layer/bin/busybox
  for applet in $(layer/bin/busybox --list | grep -vx busybox); do ln layer/bin/busybox "layer/bin/$applet"; done
  make_image busybox '["busybox:1.37", "busybox:1.37-musl"]' '{"Env": ["PATH=/bin"]}'
}

api() { curl --silent --fail --cacert cert.pem --cert cert.pem --key key.pem "https://10.70.0.1:6443$1" "${@:2}"; }

# Stands in for a CSI driver: each claim gets a directory, which every node can mount unless the file "homes" names its namespace's.
provide_volumes() {
  local volume name
  api /api/v1/persistentvolumeclaims | jq --compact-output --slurpfile homes homes '.items[] | select(.spec.volumeName | not) | .metadata as $claim | {
      metadata: {name: $claim.uid},
      spec: {capacity: .spec.resources.requests, accessModes: .spec.accessModes, local: {path: "/srv/\($claim.uid)"}, claimRef: ($claim | {namespace, name, uid}),
        nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: "kubernetes.io/hostname"}
          + (($homes | add)[$claim.namespace] | if . then {operator: "In", values: [.]} else {operator: "Exists"} end)]}]}}}}' |
    while read -r volume; do
      name=$(jq --raw-output .metadata.name <<<"$volume")
      install -d -m 700 "volumes/$name/lost+found"
      api /api/v1/persistentvolumes --json "$volume" >/dev/null
    done
}

# Stands in for DNS and for load balancers. Service NAME-public of namespace SPACE is NAME.SPACE.example, at a node with its pod.
provide_addresses() {
  local space name address node
  api /api/v1/services >services.json
  jq --raw-output '.items[] | .metadata as $m | "\(.spec.clusterIP) \($m.name).\($m.namespace).svc.cluster.local",
    (select(.spec.type == "LoadBalancer") | "\(.spec.clusterIP | sub("10.72"; "10.73")) \($m.name | rtrimstr("-public")).\($m.namespace).example")' services.json >names.new
  cmp --silent names names.new || { cp names.new names && pkill -HUP --exact dnsmasq; }
  api /apis/discovery.k8s.io/v1/endpointslices | jq --raw-output --slurpfile services services.json '.items as $slices
    | $services[0].items[] | select(.spec.type == "LoadBalancer") | .metadata as $m
    | [$m.namespace, $m.name, (.spec.clusterIP | sub("10.72"; "10.73")), if .status.loadBalancer.ingress then
        first($slices[] | select(.metadata.namespace == $m.namespace and .metadata.labels["kubernetes.io/service-name"] == $m.name).endpoints[]?.nodeName) else "new" end]
    | select(length == 4) | join(" ")' |
    while read -r space name address node; do
      if [ "$node" = new ]; then
        api "/api/v1/namespaces/$space/services/$name/status" --request PATCH --header 'Content-Type: application/merge-patch+json' \
          --data "{\"status\": {\"loadBalancer\": {\"ingress\": [{\"ip\": \"$address\"}]}}}" >/dev/null
      else
        echo "route replace $address via 10.70.0.1${node#node-}"
      fi
    done | ip -batch -
}

# Runs the two stand-ins after each change of their objects, and every 30 seconds in case one has failed. Polling each second would take
# a fifth of a processor from the pods. A watch prints a line for each change ("Efficient detection of changes" in Kubernetes API Concepts).
run_providers() {
  local path
  for path in /api/v1/{persistentvolumeclaims,services} /apis/discovery.k8s.io/v1/endpointslices; do
    while sleep 1; do api "$path?watch=1" --no-buffer || true; done &
  done | while :; do
    read -r -t 30 || true
    while read -r -t 0.1; do :; done
    { provide_volumes; provide_addresses; } || true
  done
}

start_control_plane() {
  openssl req -x509 -newkey rsa:2048 -nodes -subj /O=system:masters/CN=test -addext subjectAltName=IP:10.70.0.1 -keyout key.pem -out cert.pem 2>/dev/null
  export KUBECONFIG=$PWD/kubeconfig
  kubectl config set-cluster test --server https://10.70.0.1:6443 --certificate-authority cert.pem --embed-certs
  kubectl config set-credentials test --client-certificate cert.pem --client-key key.pem --embed-certs
  kubectl config set-context test --cluster test --user test
  kubectl config use-context test
  etcd --data-dir etcd --unsafe-no-fsync >etcd.log 2>&1 &
  kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address 10.70.0.1 --tls-cert-file cert.pem --tls-private-key-file key.pem \
    --client-ca-file cert.pem --authorization-mode RBAC --kubelet-client-certificate cert.pem --kubelet-client-key key.pem \
    --kubelet-preferred-address-types InternalIP --service-account-issuer test --service-account-key-file key.pem \
    --service-account-signing-key-file key.pem --service-cluster-ip-range 10.72.0.0/24 >api.log 2>&1 &
  wait_for 'the API server is ready' api /readyz
  kube-controller-manager --kubeconfig kubeconfig --leader-elect=false --secure-port 0 --service-account-private-key-file key.pem \
    --root-ca-file cert.pem --flex-volume-plugin-dir "$PWD/flex" --pvclaimbinder-sync-period 2s >controllers.log 2>&1 &
  kube-scheduler --kubeconfig kubeconfig --leader-elect=false --secure-port 0 >scheduler.log 2>&1 &
}

has_ready_nodes() { [ "$(kubectl get nodes --no-headers | grep -cw Ready)" = "$1" ]; }

# Starts $1 nodes with the archives in images/.
start_cluster() {
  local node
  ip link add br0 type bridge
  ip address add 10.70.0.1/24 dev br0
  ip link set br0 up
  sysctl -qw net.ipv4.ip_forward=1 net.ipv4.conf.{all,br0}.send_redirects=0
  mkdir volumes
  make_images
  start_control_plane
  echo 'nameserver 10.70.0.1' >resolv.conf
  mount --bind resolv.conf /etc/resolv.conf
  touch names homes
  dnsmasq --keep-in-foreground --conf-file=/dev/null --no-resolv --no-hosts --addn-hosts="$PWD/names" --local=/#/ --local-ttl=5 --user=root \
    --listen-address=10.70.0.1 --bind-interfaces --pid-file --log-facility=- >dns.log 2>&1 &
  run_providers >provider.log 2>&1 &
  for node in $(seq "$1"); do
    "$here/confine.sh" "node-$node" "$here/kubernetes-node.sh" "$PWD" "$node" "$debian" >"node-$node.log" 2>&1 &
    wait_for "node $node has a network namespace" test -s "node-$node/pid"
    ip link add "node$node" type veth peer name eth0 netns "$(<"node-$node/pid")"
    ip link set "node$node" master br0 up
    ip route add "10.71.$node.0/24" via "10.70.0.1$node"
  done
  ip route add 10.72.0.0/24 via 10.70.0.11
  wait_for 'all nodes are ready' has_ready_nodes "$1"
}
