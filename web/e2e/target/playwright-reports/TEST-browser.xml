<testsuites id="" name="" tests="1" failures="0" skipped="0" errors="0" time="106.002581">
<testsuite name="upgrade.ts" timestamp="2026-12-29T15:16:04.422Z" hostname="https" tests="1" failures="0" skipped="0" time="90.164" errors="0">
<testcase name="phones keep paying during an upgrade with the gateway, the web node and an authority on one machine" classname="upgrade.ts" time="90.164">
<system-out>
<![CDATA[91 purchases, 5 withdrawals
]]>
</system-out>
<system-err>
</system-err>
</testcase>
</testsuite>
</testsuites>