package io.meshpay.site.print;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.zxing.BarcodeFormat;
import com.google.zxing.Result;
import com.google.zxing.client.result.WifiParsedResult;
import com.google.zxing.client.result.WifiResultParser;
import com.google.zxing.common.BitMatrix;
import com.google.zxing.qrcode.decoder.Decoder;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

final class WebPosterTest {
  private static final String URL = "https://pay.example.org";
  private static final int QUIET_MODULES = 4;

  @TempDir private Path folder;

  private Path poster() {
    return folder.resolve("poster.html");
  }

  private int write(String url, String... options) throws Exception {
    String toml = "name='<b>Fête</b>'\ncommittee='c'\nurl='" + url + "'";
    Path config = Files.writeString(folder.resolve("web.toml"), toml);
    List<String> words = new ArrayList<>(List.of("--config=" + config, "--html=" + poster()));
    words.addAll(List.of(options));
    PrintWriter ignored = new PrintWriter(Writer.nullWriter());
    return new CommandLine(new WebPoster())
        .setOut(ignored)
        .setErr(ignored)
        .execute(words.toArray(String[]::new));
  }

  private List<String> decodeCodes() throws Exception {
    List<String> texts = new ArrayList<>();
    Pattern svg = Pattern.compile("<svg viewBox=\"0 0 (\\d+) .*?</svg>");
    for (MatchResult code : svg.matcher(Files.readString(poster())).results().toList()) {
      BitMatrix modules = new BitMatrix(Integer.parseInt(code.group(1)) - 2 * QUIET_MODULES);
      Pattern.compile("M(\\d+) (\\d+)")
          .matcher(code.group())
          .results()
          .forEach(dark ->
              modules.set(
                  Integer.parseInt(dark.group(1)) - QUIET_MODULES,
                  Integer.parseInt(dark.group(2)) - QUIET_MODULES));
      texts.add(new Decoder().decode(modules).getText());
    }
    return texts;
  }

  @Test
  void aScannerReadsBothCodes() throws Exception {
    String ssid = "Grüße; <i>\"€\"";
    String password = "a:b\\c,d;<u>";
    assertEquals(0, write(URL, "--ssid=" + ssid, "--wifi-password=" + password));
    List<String> codes = decodeCodes();
    WifiParsedResult wifi =
        new WifiResultParser().parse(new Result(codes.get(0), null, null, BarcodeFormat.QR_CODE));
    assertEquals(
        List.of("WPA", ssid, password),
        List.of(wifi.getNetworkEncryption(), wifi.getSsid(), wifi.getPassword()));
    assertEquals(URL + "/", codes.get(1));
    String html = Files.readString(poster());
    assertTrue(html.contains("&lt;b&gt;Fête"));
    assertFalse(html.contains("<b>Fête") || html.contains("<i>") || html.contains("<u>"));
  }

  @Test
  void anOpenNetworkHasNoPassword() throws Exception {
    assertEquals(0, write(URL, "--ssid=Festival"));
    assertEquals("WIFI:T:nopass;S:Festival;;", decodeCodes().getFirst());
  }

  @Test
  void writesNothingThatPhonesCannotUse() throws Exception {
    assertEquals(2, write("http://localhost:7600", "--ssid=Festival"));
    assertEquals(2, write(URL, "--ssid=" + "ü".repeat(17)));
    assertEquals(2, write(URL, "--ssid=Festival", "--wifi-password=short"));
    assertFalse(Files.exists(poster()));
  }
}
