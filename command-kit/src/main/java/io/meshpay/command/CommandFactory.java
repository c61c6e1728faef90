package io.meshpay.command;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Creates MeshPay's command tree, for commands that run other commands in their own process. */
public interface CommandFactory {
  /** Returns the factory of the tree that a running command belongs to, which is its root. */
  static CommandFactory of(CommandSpec command) {
    return (CommandFactory) command.root().userObject();
  }

  /**
   * Creates a fresh command tree, with no state from earlier calls, that contains at least the
   * commands for these arguments.
   */
  CommandLine create(String... arguments);
}
