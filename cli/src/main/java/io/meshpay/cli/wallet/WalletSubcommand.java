package io.meshpay.cli.wallet;

import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.command.CommandFailure;
import io.meshpay.command.JsonCommand;
import io.meshpay.command.Output;
import io.meshpay.command.client.CommitteeOption;
import java.io.IOException;
import picocli.CommandLine.Mixin;

/** Base class of the wallet commands that need both a wallet and a committee file. */
abstract class WalletSubcommand extends JsonCommand {
  @Mixin WalletOption wallet;
  @Mixin CommitteeOption committeeOption;

  /** Returns the commands that messages may suggest as the next step. */
  final FollowUpCommands next() {
    return new FollowUpCommands(wallet.file, committeeOption.file());
  }

  /** Opens and locks the wallet, and warns if it had to be recovered. */
  final Wallet openWallet(Output output) throws CommandFailure, IOException, WalletException {
    Wallet opened = wallet.open();
    output.warn(next().notice(opened));
    return opened;
  }
}
