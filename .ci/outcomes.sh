# shellcheck shell=bash
# Makes sure that a check which did not run does not pass. Every test runner appends its tests to the stage's file target/ci/NAME.outcomes,
# which MESHPAY_OUTCOME_LOG names. A line has three fields, separated by tabs: "ran" or "skipped", the test, and the reason for a skip.
# A test is named CLASS#METHOD or FILE#TITLE; a class that is skipped as a whole has only its own name.

readonly ALLOWED_SKIPS=.ci/allowed-skips.tsv

# Usage: record_outcome ran|skipped TEST [REASON]
record_outcome() {
  printf '%s\t%s\t%s\n' "$1" "$2" "${3:-}" >>"$MESHPAY_OUTCOME_LOG"
}

# Runs a command that prints TAP, and records its tests. The directives SKIP and TODO follow "#" (testanything.org).
record_tap() {
  "$@" | awk -v OFS='\t' '
    { print }
    sub(/^ *(not )?ok [0-9]+ - /, "") {
      reason = match($0, / # (SKIP|TODO)/) ? substr($0, RSTART + 3) : ""
      print reason ? "skipped" : "ran", reason ? substr($0, 1, RSTART - 1) : $0, reason >>ENVIRON["MESHPAY_OUTCOME_LOG"]
    }'
}

# Prints how many tests of stage $1 ran and how many were skipped, separated by a tab.
print_outcome_counts() {
  awk -F '\t' '{ n[$1]++ } END { printf "%d\t%d\n", n["ran"], n["skipped"] }' "target/ci/$1.outcomes"
}

# Fails with an explanation if the log has a skipped test that is not listed with a reason.
check_skips() {
  awk -F '\t' -v list="$ALLOWED_SKIPS" '
    FILENAME == list { if ($2 ~ /[^ ]/) isAllowed[$1] = 1; next }
    $1 == "skipped" && !isAllowed[$2] && !seen[$2]++ && ++unlisted <= 16 { print "Skipped: " $2 ($3 ? " (" $3 ")" : "") }
    END {
      if (unlisted > 16) print "The file " FILENAME " has " unlisted - 16 " more."
      if (unlisted) print "Only the skips in " list " are allowed. Provide what each test needs. If that is impossible, add a line with its name, a tab and the reason."
      exit unlisted > 0
    }' "$ALLOWED_SKIPS" "$MESHPAY_OUTCOME_LOG"
}

# Fails if the log lacks a test that the gate leaves to the part $1 of .ci/long.
check_part_ran_its_tests() {
  awk -F '\t' -v list="$ALLOWED_SKIPS" -v claim="\".ci/long $1\" runs it" '
    FILENAME != list { if ($1 == "ran") { hasRun[$2] = 1; sub(/[#$].*/, "", $2); hasRun[$2] = 1 } next }
    index($2, claim) && !hasRun[$1] { print "This part has not run " $1 ". Correct its pattern in .ci/long, or the reason in " list "."; failed = 1 }
    END { exit failed }' "$MESHPAY_OUTCOME_LOG" "$ALLOWED_SKIPS"
}

# Prints each Java test class and each TypeScript test file.
print_test_suites() {
  find ./*/src/test/java \( -name '*Test.java' -o -name '*IT.java' \) ! -name '*UnderTest.java' | sed 's#.*/src/test/java/##; s#\.java$##; y#/#.#'
  find browser/client/test browser/pages system-tests/browser \( -name '*.test.*' -o -name '*.spec.*' \)
}

# Fails if the tags and patterns of these stages have left out a class or a file, or if an allowed skip names a test that no longer exists.
check_every_test_ran() {
  local logs=("${@/#/target/ci/}")
  print_test_suites | awk -F '\t' -v list="$ALLOWED_SKIPS" '
    FILENAME ~ /outcomes$/ { isKnown[$2] = 1; sub(/[#$].*/, "", $2); isKnown[$2] = 1; next }
    FILENAME == list {
      if ($1 ~ /^io\.meshpay\.|\.ts#/ && !isKnown[$1]) { print "No stage has the test " $1 ". Remove it from " list "."; failed = 1 }
      next
    }
    !isKnown[$1] { print "No stage has run " $1 ". Correct its tags, or the patterns in .ci/run."; failed = 1 }
    END { exit failed }' "${logs[@]/%/.outcomes}" "$ALLOWED_SKIPS" -
}
