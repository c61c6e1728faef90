package io.meshpay.site.desk;

import picocli.CommandLine.Command;

/** {@code meshpay web cashier}: groups the commands that manage cashiers. */
@Command(
    name = "cashier",
    description = "Add, revoke and list the logins of the cash desk.",
    mixinStandardHelpOptions = true,
    subcommands = {
      CashierAddCommand.class,
      CashierRevokeCommand.class,
      CashierListCommand.class,
      CashierReplayCommand.class
    })
public final class CashierCommand {}
