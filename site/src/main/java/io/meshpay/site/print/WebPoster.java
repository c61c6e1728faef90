package io.meshpay.site.print;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Output;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.site.contract.TillRequest;
import io.meshpay.web.config.Loopback;
import io.meshpay.web.config.WebConfig;
import io.meshpay.web.config.WebSubcommand;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code meshpay web poster} command, which writes a {@link Poster}. */
@Command(
    name = "poster",
    description =
        "Write a printable poster with QR codes for the Wi-Fi and the wallet, in English and"
            + " German.")
public final class WebPoster extends WebSubcommand {
  /** The limits of ssid and wpa_passphrase in hostapd.conf. */
  private static final int SSID_BYTES_MAX = 32;

  private static final String PASSPHRASE = "[ -~]{8,63}";

  @Option(
      names = "--ssid",
      required = true,
      paramLabel = "NAME",
      description = "The name of the visitors' Wi-Fi.")
  private String ssid;

  @Option(
      names = "--wifi-password",
      paramLabel = "TEXT",
      description = "Its WPA password, which the poster shows. Omit it for an open network.")
  private @Nullable String password;

  @Option(
      names = "--html",
      required = true,
      paramLabel = "FILE",
      description = "Write the poster to this file.")
  private Path file;

  @Override
  protected int run(WebConfig config, Output output) throws CommandFailure, IOException {
    if (config.url() == null || Loopback.includes(config.host())) {
      throw CommandFailure.usage(
          "phones cannot open %s; set url in the configuration file to the site's public name"
              .formatted(config.origin()));
    }
    if (ssid.isEmpty() || ssid.getBytes(StandardCharsets.UTF_8).length > SSID_BYTES_MAX) {
      throw CommandFailure.usage("invalid --ssid: expected 1 to " + SSID_BYTES_MAX + " bytes");
    }
    if (password != null && !password.matches(PASSPHRASE)) {
      throw CommandFailure.usage("invalid --wifi-password: expected 8 to 63 ASCII characters");
    }
    Poster poster =
        new Poster(
            config.name(),
            config.origin(),
            ssid,
            password,
            config.isDemo(),
            TillRequest.RefundTerms.NONE,
            /* logo= */ null);
    Files.writeString(file, poster.html());
    output.result(
        Output.object()
            .put("status", "written")
            .put("file", file.toString())
            .put("url", config.origin())
            .put("wifiCode", poster.wifiCode()),
        "Wrote " + file + ". Open it in a browser, print it, and try both codes with a phone.");
    return ExitCode.DONE;
  }
}
