package io.meshpay.committee.command;

import picocli.CommandLine.Command;

/** {@code meshpay committee change}: groups the steps of a committee change. */
@Command(
    name = "change",
    description = {
      "Replace, add or remove authorities, rotate their keys, add or revoke gateways, or add tokens.",
      "Write a plan, approve it on each authority's machine, and apply it. Payments pause for a"
          + " few seconds, and wallets and services follow by themselves."
    },
    mixinStandardHelpOptions = true,
    subcommands = {
      ChangePlanCommand.class,
      ChangeApproveCommand.class,
      ChangeApplyCommand.class,
      ChangeStatusCommand.class,
      ChangeKeygenCommand.class
    })
public final class ChangeCommand {}
