# Summarizes the files of .ci/soak. Each failed check is a line that starts with FAILED.
def csv: rtrimstr("\n") | split("\n") | map(split(",")) | .[0] as $names
  | .[1:] | map([$names, map(tonumber? // .)] | transpose | map({key: .[0], value: .[1]}) | from_entries);
def median: if length == 0 then error("a window has no samples") else sort | .[length / 2 | floor] end;
def window($from; $to): map(select(.second >= $seconds * $from and .second < $seconds * $to));
# The medians of a value in the early and the late window.
def trend(value): [(window(0.25; 0.45), window(0.65; 0.85)) | map(value) | median];
def show: map(. * 10 | round / 10 | tostring) | join(" -> ");
def check($isMet; $problem): if $isMet then empty else "FAILED: \($problem)" end;

$gateway[0].tokens[0] as $ledger | $wallet[0].withdrawals as $withdrawals
| ($bench | map(.payments) | add) as $payments
| ($authorities[0].executions | tonumber) as $executed
| (($bench | map(.check.acknowledged) | add) + $topUps + ($withdrawals | length)) as $confirmed
| "\($topUps) top-ups, \($withdrawals | length) withdrawals",
  ($bench[] | (.errors | add // 0) as $failed
    | "\(.generator): \(.payments) payments at \(.paymentsPerSecond)/s, \($failed) failed",
      check($failed == 0 and .dropped == 0 and (.ordersRanOut | not) and .check.differences - ["not every phone stayed connected to the web node"] == [];
        "the load is invalid or has failed payments: \({errors, dropped, ordersRanOut, check})")),
  check($payments >= 0.99 * $rate * $seconds; "the machine did not sustain \($rate) payments/s"),
  check($executed == $confirmed; "authority-1 has executed \($executed) certificates, but \($confirmed) were confirmed"),
  check(($ledger.paidOut | tonumber) == $topUps and ($ledger.withdrawn | tonumber) == ($withdrawals | length)
    and ($withdrawals | length > 0 and all(.status == "paid_out")); "the top-ups and withdrawals do not match the gateway's ledger: \($ledger)"),

  "Medians, early -> late window:",
  ($bench[] | .generator as $name | .seconds | "  \($name), latency of each second: p50 \(trend(.p50 / 1000) | show) ms, p99 \(trend(.p99 / 1000) | show) ms"),
  ($processes | csv | group_by(.process)[] | .[0].process as $name
    | (window(0.25; 0.85) | map(.pid) | unique | length > 1) as $wasRestarted
    | trend(.anonymous_kib / 1024) as $memory | trend(.files) as $files | trend(.threads) as $threads
    | "  \($name): resident \(trend(.resident_kib / 1024) | show) MiB, anonymous \($memory | show) MiB, files \($files | show), "
      + "threads \($threads | show), disk \(trend(.disk_kib / 1024) | show) MiB\(if $wasRestarted then " (restarted, not checked)" else "" end)",
      (select($wasRestarted | not)
        | check($memory[1] <= $memory[0] * (1 + $max.percent / 100) + $max.slackMib; "the memory of \($name) has grown by more than \($max.percent) % + \($max.slackMib) MiB"),
          check($files[1] <= $files[0] + $max.files; "\($name) has gained more than \($max.files) open files"),
          check($threads[1] <= $threads[0] + $max.threads; "\($name) has gained more than \($max.threads) threads"))),

  ($disk | csv | first as $first | last as $last
    | "Disk bytes per payment at authority-1: " + (["journal", "history", "snapshots", "total", "log"]
      | map("\(.) \(($last[. + "_kib"] - $first[. + "_kib"]) * 1024 / ($last.executions - $first.executions) | round)") | join(", ")))
