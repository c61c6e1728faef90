package io.meshpay.committee.command;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.JsonCommand;
import io.meshpay.client.command.Output;
import io.meshpay.command.file.StagedDirectory;
import io.meshpay.committee.setup.AuthorityPorts;
import io.meshpay.committee.setup.CommitteeLayout;
import io.meshpay.committee.setup.MemberFile;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.address.InvalidAddressException;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.Genesis;
import io.meshpay.protocol.committee.GenesisJson;
import io.meshpay.protocol.committee.OpeningBalance;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code meshpay committee assemble}: builds a committee's public files from member files. */
@Command(
    name = "assemble",
    description = {
      "Assemble a new committee from its members' public files, which \"committee init\" writes.",
      "This needs no secret, and nobody has to trust the result: each operator verifies it with"
          + " \"committee join\". Every authority has a voting power of 1, and payers can unfreeze their accounts."
    },
    footer = {
      "",
      "DIR/committee.json  public: the members, gateways and tokens",
      "DIR/genesis.json    public: the opening balances"
    })
final class CommitteeAssembleCommand extends JsonCommand {
  private static final Pattern BALANCE =
      Pattern.compile("(?<address>[^=]+)=(?<amount>[^:]+)(:(?<symbol>.+))?");

  @Option(
      names = "--dir",
      required = true,
      paramLabel = "DIR",
      description = "The directory to create; it may already exist if it is empty.")
  private Path folder;

  @Option(
      names = "--token",
      paramLabel = "SYMBOL:DECIMALS",
      description =
          "A token (currency) and its decimal places; may be repeated (default: "
              + CommitteeCreateCommand.DEFAULT_TOKEN
              + ").")
  private List<String> tokenTexts = List.of(CommitteeCreateCommand.DEFAULT_TOKEN);

  @Option(
      names = "--balance",
      paramLabel = "ADDRESS=AMOUNT[:SYMBOL]",
      description = "An opening balance, by default in the first token; may be repeated.")
  private List<String> balanceTexts = List.of();

  @Parameters(
      arity = "1..*",
      paramLabel = "MEMBER_FILE",
      description = "The member files of all authorities and gateways, in any order.")
  private List<Path> memberFiles;

  @Override
  protected int run(Output output) throws CommandFailure, IOException {
    List<MemberFile> members = new ArrayList<>();
    for (Path file : memberFiles) {
      members.add(MemberFile.read(file));
    }
    GenesisSummary summary;
    try {
      summary = write(members);
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage(String.valueOf(e.getMessage()));
    }
    List<String> lines = summary.lines();
    lines.addAll(
        List.of(
            "",
            "Give %s to every operator, who verifies it with \"committee join\".".formatted(folder),
            "That command creates the secret mesh key for %s, who sends it to all others."
                .formatted(summary.committee().members().getFirst().name())));
    output.result(summary.json("assembled").put("dir", folder.toString()), lines);
    if (summary.genesis().balances().isEmpty() && summary.committee().gateways().isEmpty()) {
      output.warn("the committee has no money until a gateway is added with \"committee change\"");
    }
    return ExitCode.DONE;
  }

  private GenesisSummary write(List<MemberFile> members) throws IOException {
    List<Token> tokens = TokenList.append(List.of(), "--token", tokenTexts);
    Genesis genesis =
        new Genesis(balanceTexts.stream().map(text -> balance(text, tokens)).toList());
    Committee committee = assemble(members, genesis, tokens);
    byte[] committeeFile = CommitteeJson.write(committee).getBytes(StandardCharsets.UTF_8);
    try (StagedDirectory staged = StagedDirectory.at(folder)) {
      install(new CommitteeLayout(staged.draft()), committee, genesis, committeeFile);
      staged.publish();
    }
    return GenesisSummary.of(committee, genesis, committeeFile);
  }

  /**
   * Writes the public files. The committee file is last, because a member can start once it exists.
   */
  static void install(
      CommitteeLayout files, Committee committee, Genesis genesis, byte[] committeeFile)
      throws IOException {
    StringBuilder balances = new StringBuilder();
    GenesisJson.write(genesis, committee.tokens(), balances);
    DurableFiles.replace(files.genesis(), balances.toString());
    DurableFiles.replace(files.committee(), committeeFile);
  }

  /**
   * Returns the only committee that these inputs may yield, whatever the order of the members.
   *
   * @throws IllegalArgumentException with a message for the operator
   */
  static Committee assemble(List<MemberFile> members, Genesis genesis, List<Token> tokens) {
    Committee committee =
        new Committee(
                1,
                genesis.digest(),
                withRole(members, MemberFile.Role.AUTHORITY).map(MemberFile::asAuthority).toList(),
                withRole(members, MemberFile.Role.GATEWAY).map(MemberFile::asGateway).toList(),
                tokens)
            .withEpochs()
            .withEndpointsRecorded();
    requireDistinct(members);
    // As in "committee create", this refuses an address that the other authorities cannot reach.
    var _ =
        HostList.parse(
            committee.members().stream()
                .map(AuthorityMember::endpoint)
                .filter(each -> !each.isAnywhere())
                .map(Endpoint::toString)
                .toList(),
            AuthorityPorts.DEFAULT_BASE_PORT);
    if (genesis.balances().stream()
        .anyMatch(each -> committee.issuers().contains(each.account()))) {
      throw new IllegalArgumentException(
          "a gateway cannot have an opening balance, because it issues money itself");
    }
    return committee;
  }

  private static Stream<MemberFile> withRole(List<MemberFile> members, MemberFile.Role role) {
    return members.stream()
        .filter(each -> each.role() == role)
        .sorted(Comparator.comparing(MemberFile::name));
  }

  private static void requireDistinct(List<MemberFile> members) {
    Set<String> names = new HashSet<>();
    Map<Endpoint, String> listeners = new HashMap<>();
    for (MemberFile each : members) {
      if (!names.add(each.name())) {
        throw new IllegalArgumentException(
            "an authority and a gateway are both named " + each.name());
      }
      String other = listeners.put(each.endpoint(), each.name());
      if (other != null && !each.endpoint().isAnywhere()) {
        throw new IllegalArgumentException(
            "%s and %s cannot both listen on %s".formatted(other, each.name(), each.endpoint()));
      }
    }
  }

  private static OpeningBalance balance(String text, List<Token> tokens) {
    Matcher parts = BALANCE.matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "invalid --balance " + text + ": expected ADDRESS=AMOUNT or ADDRESS=AMOUNT:SYMBOL");
    }
    String symbol = parts.group("symbol");
    Token token =
        tokens.stream()
            .filter(each -> symbol == null || each.symbol().equals(symbol))
            .findFirst()
            .orElseThrow(() ->
                new IllegalArgumentException("invalid --balance: no --token is named " + symbol));
    try {
      return new OpeningBalance(
          Address.parse(parts.group("address")),
          token.id(),
          token.parseAmount(parts.group("amount")));
    } catch (InvalidAddressException e) {
      throw new IllegalArgumentException(
          "invalid address in --balance %s: %s".formatted(text, e.getMessage()), e);
    }
  }
}
