#!/tools/sh
# The last line reports success, because wget shows no body of a response with an error status.
require-token || exit
printf 'Content-Type: text/plain\r\n\r\n'
exec 2>&1
set -e
(exec 2>&-; while sleep 60 >/dev/null; do echo; done) & # wget gives up on a silent server.
trap 'kill $!' EXIT
if [ "$SERVICE" = authority ]; then
  meshpay authority backup --config authority.toml --to /backup/authority
else
  # First, so that a full volume recovers. The newest complete copy stays.
  newest=$(find /backup -maxdepth 1 -name 'ledger-*[0-9]' | sort | tail -n 1)
  find /backup -maxdepth 1 -name 'ledger-*' ! -path "$newest" -mtime "+$((BACKUP_KEEP_DAYS - 1))" -exec rm {} +
  meshpay gateway backup --to "/backup/ledger-$(date +%F-%H%M%S)"
fi
echo 'The backup is complete.'
