package io.meshpay.authority.config;

import io.meshpay.node.config.CommitteeFiles;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.text.SavedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The committee and signing key that a configuration refers to, loaded and checked against each
 * other. The genesis file is not loaded here, because it can be large and is needed only when there
 * is no usable snapshot; see {@link OpeningBalances}.
 *
 * @param index the authority's index in the committee
 * @param key the authority's signing key
 */
public record AuthorityFiles(Committee committee, int index, SigningKey key) {
  /**
   * Reads the files.
   *
   * @param passphrase the key file's passphrase, or null; not retained
   * @throws OperatorException with the name of the invalid file and the reason
   */
  public static AuthorityFiles read(AuthorityConfig config, char @Nullable [] passphrase)
      throws OperatorException {
    Committee committee = CommitteeFiles.readCommittee(config.committee());
    return of(config, committee, KeyFile.read(config.key(), passphrase));
  }

  /**
   * Checks that a key and the configuration belong to a member of the committee.
   *
   * @throws OperatorException with the name of the invalid file and the reason
   */
  public static AuthorityFiles of(AuthorityConfig config, Committee committee, SigningKey key)
      throws OperatorException {
    return new AuthorityFiles(committee, index(config, committee, key), key);
  }

  /** Returns whether the committee is in its genesis epoch. */
  public boolean isGenesis() {
    return committee.epoch() == committee.genesisEpoch();
  }

  /**
   * Returns a warning for each name in {@code journal.deleteWithout} that a committee change has
   * removed or given to another key.
   */
  public List<String> outdatedExclusions(AuthorityConfig config) {
    if (isGenesis()) {
      return List.of();
    }
    return config.journal().segments().deleteWithout().stream()
        .map(name ->
            hasMember(committee, name)
                ? ("journal.deleteWithout names %s. If a committee change has replaced that"
                        + " member, remove the name, or its successor may miss payments")
                    .formatted(name)
                : "journal.deleteWithout names %s, which has left the committee: remove the name"
                    .formatted(name))
        .toList();
  }

  private static boolean hasMember(Committee committee, String name) {
    return committee.members().stream().anyMatch(member -> member.name().equals(name));
  }

  private static int index(AuthorityConfig config, Committee committee, SigningKey key)
      throws OperatorException {
    List<String> names = committee.members().stream().map(member -> member.name()).toList();
    int index = names.indexOf(config.name());
    int owner = committee.indexOf(key.publicKey());
    if (index < 0) {
      throw OperatorException.configuration(
          owner >= 0
              ? "committee file %s has no authority named %s; its members are %s. Key file %s belongs to %s: correct `name` or `key` in the configuration"
                  .formatted(
                      config.committee(),
                      config.name(),
                      String.join(", ", names),
                      config.key(),
                      names.get(owner))
              : ("neither the key in %s nor the name %s is in committee file %s, whose members are %s. A new member"
                      + " needs the key file that the plan was written for, and %s beside it; otherwise correct"
                      + " `committee` in the configuration")
                  .formatted(
                      config.key(),
                      config.name(),
                      config.committee(),
                      String.join(", ", names),
                      "plan.json"));
    }
    for (String excluded : config.journal().segments().deleteWithout()) {
      // A member that a change has removed must not keep the next epoch from starting.
      if (committee.chain().committees().stream().noneMatch(each -> hasMember(each, excluded))) {
        throw OperatorException.configuration(
            "journal.deleteWithout names %s, which is not in committee file %s; use one of %s"
                .formatted(excluded, config.committee(), String.join(", ", names)));
      }
    }
    if (owner != index) {
      throw OperatorException.configuration(
          "key file %s does not belong to %s: it holds the key of %s"
              .formatted(
                  config.key(),
                  config.name(),
                  owner < 0
                      ? unknownOwner(config.committee())
                      : otherOwner(names.get(owner), config)));
    }
    return index;
  }

  private static String otherOwner(String owner, AuthorityConfig config) {
    return "%s. Set `key` in the configuration to the key file of %s, or correct `name`"
        .formatted(owner, config.name());
  }

  private static String unknownOwner(Path committee) {
    return "a non-member. Set `key` in the configuration to this authority's key file. If it is the right file, "
        + committee
        + " is corrupt (one wrong digit is enough): compare it with the copy of any other"
        + " authority or wallet";
  }

  /** Reads a small text file. */
  static String readText(Path file, String what) throws OperatorException {
    try {
      return SavedText.decode(Files.readAllBytes(file));
    } catch (IOException e) {
      throw CommitteeFiles.unreadable(file, what, e);
    }
  }
}
