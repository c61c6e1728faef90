package io.meshpay.cli.committee;

import picocli.CommandLine.Command;

/** {@code meshpay committee}: everything that concerns a committee as a whole. */
@Command(
    name = "committee",
    description = "Create a committee, or show its health.",
    mixinStandardHelpOptions = true,
    subcommands = {CommitteeCreateCommand.class, CommitteeStatusCommand.class})
public final class CommitteeCommand {}
