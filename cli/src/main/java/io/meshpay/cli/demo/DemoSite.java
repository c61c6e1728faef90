package io.meshpay.cli.demo;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.committee.CommitteeFile;
import io.meshpay.committee.local.ClusterException;
import io.meshpay.committee.local.JavaCommand;
import io.meshpay.committee.local.LocalAuthority;
import io.meshpay.committee.local.LocalCluster;
import io.meshpay.committee.local.LocalCommittee;
import io.meshpay.committee.setup.CommitteeLayout;
import io.meshpay.protocol.console.Progress;
import io.meshpay.site.setup.build.SiteBuild;
import io.meshpay.site.setup.bundle.Bundle;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.plan.SiteFile;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Builds the demo's site as an organiser would, and starts its authorities on this machine. */
final class DemoSite {
  private static final long READY_MILLIS = 120_000;

  private DemoSite() {}

  /**
   * Builds the site, unpacks all bundles into one directory and starts the authorities.
   *
   * @param organiser receives what {@code site build} makes of the site
   */
  static LocalCommittee start(
      SiteFile site, Path organiser, CommitteeLayout files, Progress progress)
      throws IOException, CommandFailure, ClusterException, InterruptedException {
    Files.createDirectories(organiser);
    List<SiteBuild.BuiltBundle> bundles = new SiteBuild(organiser).run(site).bundles();
    // The manifest that stays is the last one, and the site's commands need the gateway's.
    for (SiteBuild.BuiltBundle bundle : bundles.reversed()) {
      Bundle.read(bundle.file()).unpack(files.root());
    }
    // Wallets on the command line expect these two where "committee create" puts them.
    for (Path file : List.of(files.committee(), files.meshKey())) {
      Files.copy(files.gateway(1).resolve(file.getFileName()), file);
    }
    List<LocalAuthority> members = new ArrayList<>();
    for (MachineManifest.Machine machine : bundles.getFirst().manifest().machines()) {
      for (MachineManifest.Service service : machine.services()) {
        if (service.command().equals("authority")) {
          URI status = URI.create(service.statusUrl());
          Path config = files.root().resolve(service.settingsFile());
          members.add(
              new LocalAuthority(service.directory(), config, status.getHost(), status.getPort()));
        }
      }
    }
    return new LocalCommittee(
        CommitteeFile.read(files.committee()),
        files,
        LocalCluster.start(
            members,
            files.root().resolve("logs"),
            JavaCommand.SMALL_PROCESS,
            READY_MILLIS,
            progress));
  }
}
