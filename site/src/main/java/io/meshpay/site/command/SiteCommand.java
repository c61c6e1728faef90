package io.meshpay.site.command;

import picocli.CommandLine.Command;

/** {@code meshpay site}: groups the commands that run a whole event from one file. */
@Command(
    name = "site",
    description = "Set up, check, settle and close an event from one file.",
    mixinStandardHelpOptions = true,
    subcommands = {
      SiteInitCommand.class,
      SiteBuildCommand.class,
      SiteInstallCommand.class,
      SiteCheckCommand.class,
      SiteCardsCommand.class,
      SiteCardCommand.class,
      SiteSettleCommand.class,
      SiteCloseCommand.class,
      SiteCertificateCommand.class,
      SiteReportCommand.class,
      SiteBackupCommand.class,
      SiteRestoreCommand.class,
      SiteReplaceCommand.class,
      SiteApproveCommand.class,
      SiteFinalizeCommand.class,
      SiteEraseKeysCommand.class,
      SiteWitnessCommand.class
    })
public final class SiteCommand {}
