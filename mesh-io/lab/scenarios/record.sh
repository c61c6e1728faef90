# shellcheck shell=bash
# Writes anew what a kernel answers, for the tests where there is no Wi-Fi: see RecordedKernel. lab_classes is their class path.
# topology: line:5
# shellcheck disable=SC2154 # lab_* comes from init.sh

form_mesh
await 30 "node 2 reaches node 5" reaches 2 5
on 2 ping -6 -q -i 0.2 "$(ip6 5)%mesh0" >/dev/null & # So that there is a path.
on 2 "${MESHPAY_JAVA_HOME:?name a JDK 25}/bin/java" --enable-native-access=ALL-UNNAMED -cp "$(</run/lab/classes)" io.meshpay.mesh.wifi.RecordedKernel /run/lab
