#!/tools/sh
# Gives the mesh key to the other pods of a trial.
require-token || exit
printf 'Content-Type: text/plain\r\n\r\n'
cat /var/lib/meshpay/gateway/mesh.key
