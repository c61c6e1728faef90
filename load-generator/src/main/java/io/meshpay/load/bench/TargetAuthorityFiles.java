package io.meshpay.load.bench;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.command.file.OwnerOnlyFiles;
import io.meshpay.committee.local.LocalAuthority;
import io.meshpay.committee.setup.AuthorityPorts;
import io.meshpay.committee.setup.AuthorityTuning;
import io.meshpay.committee.setup.CommitteeLayout;
import io.meshpay.load.target.ThrowawayCommittee;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.GenesisJson;
import io.meshpay.protocol.crypto.KeyDocument;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Writes the key, configuration and committee files for the one authority of a {@link
 * ThrowawayCommittee} that a load test starts.
 */
final class TargetAuthorityFiles {
  private static final int TARGET_NUMBER = 1;

  private TargetAuthorityFiles() {}

  /**
   * Writes the files into an empty directory.
   *
   * @param host the address to listen on
   * @return the information needed to start the authority
   */
  static LocalAuthority write(
      ThrowawayCommittee throwaway,
      Path folder,
      String host,
      AuthorityPorts ports,
      AuthorityTuning tuning)
      throws IOException {
    CommitteeLayout files = new CommitteeLayout(folder);
    Committee committee = throwaway.committee(ports.mesh());
    Files.writeString(files.committee(), CommitteeJson.write(committee));
    try (Writer out = Files.newBufferedWriter(files.genesis())) {
      GenesisJson.write(throwaway.genesis(), committee.tokens(), out);
    }
    OwnerOnlyFiles.writeDurably(files.meshKey(), throwaway.meshKeys().toText());
    OwnerOnlyFiles.createDirectory(files.authority(TARGET_NUMBER));
    OwnerOnlyFiles.createDirectory(files.authorityData(TARGET_NUMBER));
    OwnerOnlyFiles.writeDurably(
        files.authorityKey(TARGET_NUMBER), KeyDocument.write(throwaway.targetKey()));
    String name = CommitteeLayout.authorityName(TARGET_NUMBER);

    int accounts = throwaway.accounts().size();
    AuthorityConfig config =
        new AuthorityConfig(
            name,
            files.committee(),
            files.genesis(),
            files.authorityKey(TARGET_NUMBER),
            files.authorityData(TARGET_NUMBER),
            tuning.mesh(host, ports.mesh()),
            tuning.http(host, ports.http()),
            tuning.journal(),
            tuning.limits(accounts),
            tuning.verifier(accounts));
    Path toml = files.authorityConfig(TARGET_NUMBER);
    Files.writeString(toml, config.toToml(files.authority(TARGET_NUMBER)));
    boolean isAnywhere = new Endpoint(host, ports.http()).isAnywhere();
    return new LocalAuthority(
        name, toml, isAnywhere ? ThrowawayCommittee.HOST : host, ports.http());
  }
}
