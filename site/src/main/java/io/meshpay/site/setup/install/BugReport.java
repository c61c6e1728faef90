package io.meshpay.site.setup.install;

import io.meshpay.command.Finding;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Describes a machine and its problems for MeshPay's developers. It reads no key, no settings file
 * and no ledger. Messages can still quote an identifier, so whatever looks like one is masked.
 */
public record BugReport(LinuxHost host) {
  private static final int LOG_LINES_MAX = 100;
  private static final List<String> UNITS =
      List.of(
          "authority@*",
          "gateway@*",
          "web@*",
          "witness",
          "mesh",
          "access-point",
          "cable@*",
          "dns",
          "backup",
          "clock@*");
  private static final String PROBLEM =
      "(?i).*(warn|error|exception|\\sat [a-z]+\\.|fail|cannot|exited|unplugged|off the air).*";

  private static final Pattern IDENTIFIER =
      Pattern.compile(
          String.join(
              "|",
              // IBANs in groups, MAC addresses and e-mail addresses.
              "\\b[A-Z]{2}\\d\\d(?: [A-Z0-9]{1,4}\\b){3,8}",
              "\\b\\p{XDigit}{2}(?::\\p{XDigit}{2}){5}\\b",
              "\\b(?!meshpay-)(?<![\\w.+-])[\\w.+-]++@[\\w-]+\\.[\\w.]+",
              // UUIDs, and keys, accounts, codes and API tokens in any encoding.
              "\\b\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}\\b",
              "(?<![\\w+-])(?!meshpay-)(?=[\\w+-]*\\d)[\\w+-]{15,}+(?<!T\\d\\d)=*"));

  /** Returns the report, which is plain text. */
  public String render(String version, List<Finding> findings) throws IOException {
    StringBuilder report = new StringBuilder("MeshPay " + version + "\n");
    StringJoiner checks = new StringJoiner("\n");
    for (Finding each : findings) {
      String result = each.result().name().toLowerCase(Locale.ROOT);
      checks.add("%s %s: %s".formatted(result, each.check(), each.text()));
    }
    add(report, "Checks", checks.toString());
    add(report, "System", matching(host.textOf("/etc/os-release"), "PRETTY_NAME=.*"));
    add(report, "Processor", matching(host.textOf("/proc/cpuinfo"), "(model name|Model)\\s*:.*"));
    add(report, "Memory", matching(host.textOf("/proc/meminfo"), "Mem(Total|Available):.*"));
    for (Path each : LinuxHost.list(host.path("/sys/class/net"))) {
      String device = host.textOf("/sys/class/net/" + each.getFileName() + "/device/uevent");
      add(
          report,
          "Interface " + each.getFileName(),
          matching(device, "(DRIVER|PRODUCT|PCI_ID)=.*"));
    }
    for (String command :
        List.of(
            "uname -srm",
            "df -hT " + LinuxHost.DATA,
            "iw reg get",
            "systemctl list-units --all --no-legend --plain meshpay-*")) {
      add(report, command, host.outputOf(command));
    }
    // Each kind of unit has its own share, because DHCP alone logs thousands of lines an hour.
    for (String units : UNITS) {
      String log =
          host.outputOf("journalctl --no-hostname -o short-iso -n 5000 -u meshpay-" + units);
      List<String> problems = matching(log, PROBLEM).lines().toList();
      int first = Math.max(0, problems.size() - LOG_LINES_MAX);
      add(
          report,
          "Problems of " + units,
          String.join("\n", problems.subList(first, problems.size())));
    }
    return mask(report.toString());
  }

  static String mask(String text) {
    return IDENTIFIER.matcher(text).replaceAll("***");
  }

  private static String matching(String text, String pattern) {
    return text.lines()
        .filter(Pattern.compile(pattern).asMatchPredicate())
        .distinct()
        .collect(Collectors.joining("\n"));
  }

  private static void add(StringBuilder report, String title, String text) {
    if (!text.isEmpty()) {
      report.append("\n== ").append(title).append('\n').append(text).append('\n');
    }
  }
}
