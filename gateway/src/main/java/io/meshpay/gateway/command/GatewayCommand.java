package io.meshpay.gateway.command;

import picocli.CommandLine.Command;

/**
 * The {@code meshpay gateway} command, which groups the subcommands for credits, withdrawals and
 * the ledger.
 */
@Command(
    name = "gateway",
    description = "Handle deposits and withdrawals, and record them in a ledger database.",
    synopsisSubcommandLabel = "COMMAND",
    mixinStandardHelpOptions = true,
    subcommands = {
      GatewayCredit.class,
      GatewayResume.class,
      GatewayCloseCredit.class,
      GatewayCreditIds.class,
      GatewayStatus.class,
      GatewayReport.class,
      GatewayWithdrawals.class,
      GatewayBank.class,
      GatewayBackup.class,
      GatewayRestore.class,
      GatewayRecoverWallets.class,
      GatewayFinalize.class,
      GatewayRun.class
    },
    footer = {
      "",
      "A gateway's wallet is created with its committee: meshpay committee create"
          + " --gateways 1 ...",
      "",
      "Exit codes: 0 success, 1 refused or a check failed, 2 invalid usage, 3 no quorum"
          + " or unreachable."
    })
public final class GatewayCommand {}
