#!/usr/bin/env bash
# Runs docs/operate/kubernetes.md on four nodes, with the image in cli/target/packages. Arguments: the steps to run; by default, all.
# It builds the previous release from the git history, unless MESHPAY_RELEASED_HOME names a checkout of it with its packages.
#
# After the trial, four operators share a committee, each in a namespace: Alice comes from the previous release's manifests, with a
# gateway and a web node; Bob uses the chart; Carol runs a cluster; Dave uses the plain manifests.
set -euo pipefail
# shellcheck source=cli/packages/containers/kubernetes-cluster.sh
source "$(dirname "$0")/kubernetes-cluster.sh"
export CHART=$root/cli/containers/chart IMAGE=meshpay
GATEWAY_HOST=meshpay-gateway.alice.example WEB_HOST=meshpay-web.alice.example
AUTHORITY=meshpay-authority-0

# Both images may have one version number, so the previous one gets another tag.
collect_images() {
  if [ -z "${MESHPAY_RELEASED_HOME:-}" ]; then
    export MESHPAY_RELEASED_HOME=$work/released
    mkdir "$MESHPAY_RELEASED_HOME"
    git -C "$root" archive 896dc53d | tar --extract --directory "$MESHPAY_RELEASED_HOME"
    (cd "$MESHPAY_RELEASED_HOME" && MESHPAY_COMPRESSION=fast mvn -B -Ppackages package -DskipTests)
  fi
  mkdir -p "$work/images/previous"
  cp "$packages"/*-image-*.tar "$work/images/current.tar"
  (
    cd "$work/images/previous"
    tar --extract --file "$MESHPAY_RELEASED_HOME"/cli/target/packages/*-image-*.tar
    sed -i 's/"meshpay:[^"]*"/"meshpay:previous"/' manifest.json
    tar --create --remove-files --file ../previous.tar -- *
  )
}

# Runs a command as the operator $1, in their directory and namespace.
as() (
  cd "$work/$1"
  export KUBECONFIG=$PWD/kubeconfig NAME=$1
  "${@:2}"
)

# Creates the namespace $1, whose volumes are on the node $2, if given.
add_operator() {
  mkdir -p "$1"
  cp kubeconfig "$1"
  as "$1" kubectl config set-context --current --namespace "$1"
  kubectl create namespace "$1"
  kubectl label namespace "$1" pod-security.kubernetes.io/enforce=restricted
  [ -z "${2:-}" ] || echo "{\"$1\": \"$2\"}" >>homes
}

# Pays twice a second through one client, which stops at the first payment that fails. The arguments are options of "pay".
start_payer() {
  rm -f stop-paying
  until [ -e stop-paying ]; do
    echo "pay --to $(<payee.address) --amount 0.01 $*"
    sleep 0.5
  done | meshpay shell --wallet payer.wallet --committee committee.json >payer.log 2>&1 &
  payer=$!
}

has_paid_since() { [ "$(wc -l <"$work/payer.log")" -gt $(($1 + 3)) ] || ! kill -0 "$payer"; }

expect_payments() {
  wait_for 'further payments' has_paid_since "$(wc -l <"$work/payer.log")"
  kill -0 "$payer" 2>/dev/null || fail "a payment has failed: $(tail -n 3 "$work/payer.log")"
}

stop_payer() {
  expect_payments
  touch stop-paying
  wait "$payer" || fail "a payment has failed: $(tail -n 3 payer.log)"
  log "$(grep -c -i '^paid' payer.log) payments, and none failed"
}

is_settled() {
  kubectl get statefulsets,deployments --all-namespaces --output json |
    jq --exit-status 'all(.items[]; .status.observedGeneration == .metadata.generation and (.status.readyReplicas // 0) == .spec.replicas)' &&
    ! kubectl get pods --all-namespaces | grep Terminating
}
settle() { wait_for 'all pods are ready' is_settled; }

# Asks, without effect, whether a drain may evict a pod.
may_evict() {
  echo "{\"apiVersion\": \"policy/v1\", \"kind\": \"Eviction\", \"metadata\": {\"name\": \"$2\"}}" |
    kubectl create --raw "/api/v1/namespaces/$1/pods/$2/eviction?dryRun=All" --filename -
}
is_protected() { [[ $(may_evict "$@" 2>&1) == *'disruption budget'* ]]; }

field() { kubectl get --namespace "$1" "$2" --output "jsonpath={$3}"; }
status() { kubectl exec --namespace "$1" "$2" -- wget -q -O - http://127.0.0.1:7401/status | jq --exit-status "$3"; }

step_trial() {
  local web
  add_operator trial
  as trial block kubernetes 'helm install trial'
  as trial kubectl exec trial-gateway-0 -- cat gateway/committee.json >committee.json
  as trial kubectl exec trial-gateway-0 -- cat gateway/mesh.key >mesh.key
  refused 403 as trial kubectl exec trial-web-0 -- wget -q -O - http://trial-gateway:7499/cgi-bin/backup.cgi
  meshpay wallet create --wallet payer.wallet >payer.address
  meshpay wallet create --wallet payee.wallet >payee.address
  as trial kubectl meshpay run trial-gateway-0 gateway credit --to "$(<payer.address)" --amount 100 --id 1 </dev/null
  LOCALDOMAIN=trial.svc.cluster.local start_payer

  log 'one update of four members, and of a web node that moves behind an Ingress'
  as trial helm upgrade trial "$CHART" --reuse-values --set-string authority.env.CHANGED=1 --set web.env.MESHPAY_WEB_URL=https://pay.example.org \
    --set 'web.ingress.enabled=true,web.ingress.host=pay.example.org,web.ingress.controllerNamespace=ingress,web.ingress.trustedProxies={10.70.0.1}' \
    --wait --timeout 10m
  web=http://$(field trial pod/trial-web-0 .status.podIP):7600/
  curl --silent --fail --output /dev/null "$web" || fail 'the web node refuses its proxy'
  refused 403 as trial kubectl exec trial-gateway-0 -- wget -q -O - "$web"

  log 'a stopped member blocks drains and updates'
  wait_for 'a member can be evicted' may_evict trial trial-authority-0
  as trial kubectl scale statefulset trial-authority --replicas 3
  wait_for 'the others are protected' is_protected trial trial-authority-0
  refused 'cannot spare' as trial helm upgrade trial "$CHART" --reuse-values --set-string authority.env.CHANGED=2
  is_protected trial trial-authority-0 || fail 'a drain may take the quorum'
  stop_payer
  as trial helm uninstall trial
  kubectl delete namespace trial --wait=false
  rm ./*.wallet* committee.json mesh.key
}

# Erin is the only member of a committee, and adds a gateway and a web node to a new release.
step_add_services() {
  mkdir other
  (cd other && GATEWAY_HOST=meshpay-gateway.erin.example WEB_HOST=meshpay-web.erin.example create_committee erin=meshpay-authority.erin.example >/dev/null)
  mv other/erin .
  add_operator erin
  as erin block kubernetes 'move authority '
  as erin block kubernetes 'move gateway'
  settle
  as erin helm test meshpay --logs
  as erin kubectl meshpay run meshpay-gateway-0 gateway credit --to "$(<other/payee.address)" --amount 1 --id 1 </dev/null
  curl --silent --fail --output /dev/null --cacert other/tls.crt https://meshpay-web.erin.example/ || fail 'the web node serves no page'
  as erin helm uninstall meshpay
  kubectl delete namespace erin --wait=false
  rm -r erin other
}

# Follows the previous release's manual.
deploy_released() {
  local manifests=$MESHPAY_RELEASED_HOME/cli/containers/kubernetes service
  kubectl create secret generic meshpay-authority --from-file secrets/authority
  kubectl create secret generic meshpay-gateway --from-file secrets/gateway
  kubectl create secret generic meshpay-web --from-file secrets/web/desk-token --from-file secrets/web/gateway-certificate.pem
  kubectl create secret tls meshpay-web-tls --cert secrets/web/tls.crt --key secrets/web/tls.key
  for service in authority gateway web; do
    sed 's/image: meshpay:.*/image: meshpay:previous/' "$manifests/$service.yaml" | kubectl apply --filename -
    kubectl meshpay move "$service" "meshpay-$service-0"
  done
}

deploy_plain() {
  kubectl create secret generic meshpay-authority --from-file secrets/authority
  kubectl apply --filename "$root/cli/containers/kubernetes/authority.yaml"
  kubectl meshpay move authority $AUTHORITY
}

step_deploy() {
  local previous=$MESHPAY_RELEASED_HOME/cli/target/packages/meshpay before
  PATH=$previous:$PATH create_committee {alice=meshpay-authority.alice,bob=meshpay-authority.bob,carol=meshpay-authority-0.carol,dave=meshpay-authority.dave}.example >/dev/null
  add_operator alice node-1
  add_operator bob node-2
  add_operator dave node-3
  add_operator carol
  kubectl cordon node-1 # Alice's released manifests request most of its processors.
  HOSTS=$(echo meshpay-authority-{0,1,2}.carol.example | tr ' ' ,) as carol block kubernetes 'cluster create'
  for before in . {alice,bob,dave}/authority alice/{gateway,web}; do cp carol/authority/committee.json "$before"; done
  kubectl uncordon node-1
  as alice deploy_released
  as bob block kubernetes 'move authority '
  as dave deploy_plain
  settle
  as bob helm test meshpay --logs

  log 'a second move overwrites no key'
  meshpay committee init --dir bob/authority --name second --address second.example >/dev/null
  cp committee.json bob/authority
  before=$(as bob kubectl exec $AUTHORITY -- sha256sum authority/authority.key)
  refused 'never replaced' as bob kubectl meshpay move authority $AUTHORITY
  ln -s authority bob/link
  refused 'is a link' as bob kubectl meshpay move link $AUTHORITY
  refused 'suspend its pod first' as bob kubectl meshpay move $AUTHORITY:authority $AUTHORITY
  as bob kubectl meshpay suspend $AUTHORITY
  refused 'already has a directory' as bob kubectl meshpay move authority $AUTHORITY
  as bob kubectl meshpay resume $AUTHORITY
  if [ ! -e bob/authority/authority.key ] || [ "$(as bob kubectl exec $AUTHORITY -- sha256sum authority/authority.key)" != "$before" ]; then
    fail 'a key is lost'
  fi
  settle
  start_payer
  expect_payments
}

step_upgrade() {
  local claim
  claim=$(field alice pvc/meshpay-authority .metadata.uid)
  # The smaller request leaves room for Carol's fourth machine. The gateway keeps the default, because commands run in its pod.
  printf '%s\n' 'image: {tag: previous}' 'authority: {members: [alice]}' 'gateway: {enabled: true}' \
    'web: {enabled: true, resources: {requests: {cpu: 100m}}}' >alice/values.yaml
  as alice block kubernetes take-ownership
  sed -i 1d alice/values.yaml
  for action in upgrade rollback upgrade; do
    log "$action"
    settle
    if [ $action = upgrade ]; then as alice block kubernetes 'timeout 30m'; else as alice helm rollback meshpay --wait --timeout 10m; fi
    status alice $AUTHORITY ".formatLevel == 3 and (.formatLevelMax > 3) == (\"$action\" == \"upgrade\")"
  done
  as alice block kubernetes 'gateway finalize'
  wait_for 'the upgrade is finalized' status alice $AUTHORITY '.finalized and .formatLevel > 3'
  [ "$(field alice pvc/meshpay-authority .metadata.uid)" = "$claim" ] || fail 'the volume was replaced'

  log 'an update of the plain manifests restarts nothing by itself'
  claim=$(field dave pod/$AUTHORITY .metadata.uid)
  as dave kubectl set env statefulset meshpay-authority CHANGED=1
  settle
  [ "$(field dave pod/$AUTHORITY .metadata.uid)" = "$claim" ] || fail 'the update has restarted the pod'
  as dave kubectl meshpay restart $AUTHORITY
  [ "$(as dave kubectl exec $AUTHORITY -- sh -c 'env | grep CHANGED')" = CHANGED=1 ] || fail 'the restart has not applied the update'
}

step_grow() {
  local name
  HOST=meshpay-authority-3.carol.example as carol block kubernetes 'cluster add'
  wait_for 'the new machine waits' status carol meshpay-authority-3 '.state == "STANDBY"'
  meshpay committee change plan --committee committee.json --dir carol/change >/dev/null
  as carol block kubernetes add-machines
  for name in alice bob dave; do
    as $name kubectl meshpay run $AUTHORITY committee change approve --config authority.toml --plan /dev/stdin --yes <carol/change/plan.json >/dev/null
  done
  cp mesh.key carol/change
  # A change pauses payments by design, for a time that depends on the machine. All other steps keep the wallet's default timeout.
  stop_payer
  start_payer --timeout 120
  expect_payments
  meshpay committee change apply --dir carol/change --yes
  as carol kubectl meshpay run meshpay-authority-3 cluster status --config authority.toml --wait 120 --json </dev/null | jq --exit-status '.machines | length == 4'
  stop_payer
  start_payer
}

step_disrupt() {
  local node
  as carol kubectl delete pod $AUTHORITY
  settle
  as bob kubectl delete pod $AUTHORITY
  for node in node-{1..4}; do
    settle
    log "a drain of $node"
    kubectl delete pods --all-namespaces --field-selector status.phase=Succeeded
    # Against the manual's advice, Carol shares three nodes with other members. Once one of those has left, her guard would block the drain.
    if [ "$node" != node-4 ]; then
      kubectl cordon "$node"
      kubectl delete pod --namespace carol --selector app.kubernetes.io/name=meshpay-authority --field-selector "spec.nodeName=$node"
    fi
    NODE=$node block kubernetes 'kubectl drain'
    expect_payments
    kubectl uncordon "$node"
  done
  settle

  log 'a member that is stopped or cut off blocks the drains of all others'
  as dave kubectl scale statefulset meshpay-authority --replicas 0
  wait_for 'Bob is protected' is_protected bob $AUTHORITY
  refused 'disruption budget' kubectl drain node-2 --ignore-daemonsets --delete-emptydir-data --pod-selector app.kubernetes.io/name=meshpay-authority --dry-run=server --timeout 3s
  as dave kubectl scale statefulset meshpay-authority --replicas 1
  settle
  wait_for 'Bob can be evicted' may_evict bob $AUTHORITY
  node=$(field dave pod/$AUTHORITY .status.podIP)
  nsenter --net --target "$(<node-3/pid)" nft "table ip cut { chain f { type filter hook forward priority -10; ip saddr $node drop; ip daddr $node drop; }; }"
  wait_for 'Alice is protected' is_protected alice $AUTHORITY
  wait_for 'Bob is protected' is_protected bob $AUTHORITY
  expect_payments
  nsenter --net --target "$(<node-3/pid)" nft delete table ip cut
}

back_up() {
  kubectl create job "$2" --from "cronjob/meshpay-$1-backup"
  kubectl wait --for condition=Complete "job/$2" --timeout 3m || { kubectl logs "job/$2"; return 1; }
}

gateway() { as alice kubectl meshpay run meshpay-gateway-0 gateway "$@" </dev/null; }
credit() { gateway credit --to "$(<payee.address)" --amount "$1" --id "slip-$1"; }

step_maintain() {
  local figures
  log 'a renewed certificate'
  serves_certificate --output /dev/null "https://$WEB_HOST/"
  make_certificate $WEB_HOST
  as alice kubectl create secret tls meshpay-web-tls --cert ../tls.crt --key ../tls.key --dry-run=client --output yaml | as alice kubectl replace --filename -

  log 'backups, and a restore of the gateway'
  credit 5
  as alice back_up gateway ledger
  as carol back_up authority machines
  as carol kubectl cp $AUTHORITY:/backup/authority copied
  [ -n "$(find carol/copied -name '*.journal')" ] || fail 'the copied backup has no journal'
  credit 7
  figures=$(gateway status --json | jq --compact-output '[.. | objects | .circulating?, .issued? | values]')
  as alice kubectl cp meshpay-gateway-0:/backup backup
  as alice block kubernetes 'gateway restore'
  as alice kubectl cp -c maintenance values.yaml meshpay-gateway-0:gateway/
  as alice kubectl exec meshpay-gateway-0 -c maintenance -- rm gateway/values.yaml
  credit 7
  gateway restore --finish
  [[ $figures == *12* && $(gateway status --json | jq --compact-output '[.. | objects | .circulating?, .issued? | values]') = "$figures" ]] ||
    fail "the figures were $figures, and are now $(gateway status --json)"
  as alice kubectl meshpay resume meshpay-gateway-0
  wait_for 'the new certificate is served' serves_certificate "https://$WEB_HOST/"

  log 'a new passphrase'
  (umask 077 && openssl rand -hex 16 >bob/new-passphrase)
  as bob block kubernetes new-passphrase
}

verdict_is() {
  curl --silent --fail --get --data-urlencode 'query=committee:meshpay_verdict:code{action="pay"}' http://127.0.0.1:9090/api/v1/query |
    jq --exit-status ".data.result[0].value[1] | tonumber | $1"
}

# Stands in for the Prometheus Operator: each ServiceMonitor becomes a job with its relabelings and the pods of its Service.
configure_prometheus() {
  kubectl get prometheusrules --namespace alice --output json | jq '.items[0].spec' >rules.json
  kubectl get servicemonitors,services,pods --namespace alice --output json | jq '.items as $all
    | def matching($kind; $labels): $all[] | select(.kind == $kind and (.metadata.labels | contains($labels)));
    {rule_files: ["rules.json"], scrape_configs: [$all[] | select(.kind == "ServiceMonitor") | .spec.endpoints[0] as $endpoint
      | {job_name: .metadata.name, scrape_interval: $endpoint.interval, authorization: {credentials_file: "alice/\($endpoint.authorization.credentials.key)"},
        relabel_configs: [$endpoint.relabelings[] | {source_labels: (.sourceLabels // []), regex: (.regex // "(.*)"), target_label: .targetLabel, replacement}],
        static_configs: [matching("Service"; .spec.selector.matchLabels).spec | (.ports[] | select(.name == $endpoint.port).targetPort) as $port
          | matching("Pod"; .selector) | select(.metadata.labels["app.kubernetes.io/component"] | endswith("guard") | not)
          | {targets: ["\(.status.podIP):\($port)"], labels: {__meta_kubernetes_pod_name: .metadata.name}}]}]}' >prometheus.json
}

step_monitor() {
  local kind name
  for kind in ServiceMonitor PrometheusRule; do
    kubectl create --filename - <<<"{\"apiVersion\": \"apiextensions.k8s.io/v1\", \"kind\": \"CustomResourceDefinition\", \"metadata\": {\"name\": \"${kind,,}s.monitoring.coreos.com\"},
      \"spec\": {\"group\": \"monitoring.coreos.com\", \"scope\": \"Namespaced\", \"names\": {\"kind\": \"$kind\", \"plural\": \"${kind,,}s\"}, \"versions\": [{\"name\": \"v1\",
      \"served\": true, \"storage\": true, \"schema\": {\"openAPIV3Schema\": {\"type\": \"object\", \"x-kubernetes-preserve-unknown-fields\": true}}}]}}"
  done
  cp mesh.key alice
  as alice block kubernetes 'mesh key token'
  as alice block kubernetes 'timeout 30m'
  for name in "$root"/grafana/dashboards/*.json; do
    kubectl get configmap --namespace alice "meshpay-dashboard-$(basename "$name" .json)" --output json | jq --join-output '.data[]' | cmp - "$name"
  done
  configure_prometheus
  prometheus --config.file prometheus.json --web.listen-address 127.0.0.1:9090 --storage.tsdb.path prometheus >prometheus.log 2>&1 &
  wait_for 'the verdict is Yes' verdict_is '. < 100'
  stop_payer
  for name in bob dave; do as $name kubectl scale statefulset meshpay-authority --replicas 0; done
  wait_for 'the verdict is No' verdict_is '. >= 300'
  kill $!
}

step_cold_start() {
  local name
  as alice helm uninstall meshpay --wait
  as carol helm uninstall meshpay --wait
  # Helm does not wait for the pods, and a StatefulSet backs off for minutes from a name that is still taken.
  for name in alice carol; do as $name kubectl wait --for delete pods --selector app.kubernetes.io/part-of=meshpay --field-selector status.phase=Running --timeout 3m; done
  for name in bob dave; do as $name kubectl scale statefulset meshpay-authority --replicas 1; done
  as carol helm install meshpay "$CHART" --values values.yaml
  as alice helm install meshpay "$CHART" --values values.yaml
  settle
  meshpay wallet pay --wallet payer.wallet --committee committee.json --to "$(<payee.address)" --amount 1 --timeout 60
  gateway status
}

explain() {
  local space pod
  kubectl get pods --all-namespaces --output wide
  kubectl get pods --all-namespaces --no-headers | awk '{ split($3, n, "/") } n[1] != n[2] && $4 != "Completed" { print $1, $2 }' | while read -r space pod; do
    echo "--- $space/$pod"
    kubectl logs --namespace "$space" "$pod" --all-containers --tail 8 || true
  done
  kubectl get events --all-namespaces --field-selector type=Warning | tail -n 10
}

run_confined collect_images "$@"
trap '[ $? = 0 ] || explain' EXIT
start_cluster 4
[ $# -gt 0 ] || set -- add_services trial deploy upgrade grow disrupt maintain monitor cold_start
for step; do
  log "$step"
  "step_$step"
  if [ -e stop-paying ] || [ -z "${payer:-}" ]; then continue; fi
  settle
  expect_payments
done
[ $# != 9 ] || expect_all_blocks_ran kubernetes
log 'passed'
