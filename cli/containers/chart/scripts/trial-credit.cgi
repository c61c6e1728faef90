#!/tools/sh
# Gives play money to the address in the query, for "helm test".
require-token || exit
printf 'Content-Type: text/plain\r\n\r\n'
meshpay gateway credit "--to=$QUERY_STRING" --amount 10 "--id=$QUERY_STRING" 2>&1
