package io.meshpay.load.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.testing.Budget;
import java.awt.image.BufferedImage;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.imageio.ImageIO;
import org.opentest4j.TestAbortedException;

/** Renders pages for tests in a headless Chromium without network access. */
public final class HeadlessChromium {
  private static final long RENDER_TIMEOUT_SECONDS = 120;
  private static final List<String> NAMES =
      List.of("chromium", "chromium-browser", "google-chrome", "google-chrome-stable");

  private final Path program;
  private final Path directory;

  private HeadlessChromium(Path program, Path directory) {
    this.program = program;
    this.directory = directory;
  }

  /**
   * Finds Chromium on the PATH; if it is missing, skips the test with installation instructions.
   */
  public static HeadlessChromium find(Path directory) {
    for (String name : NAMES) {
      for (String pathEntry : System.getenv("PATH").split(File.pathSeparator)) {
        Path program = Path.of(pathEntry, name);
        if (Files.isExecutable(program)) {
          return new HeadlessChromium(program, directory);
        }
      }
    }
    throw new TestAbortedException("Chromium isn't installed: apt-get install chromium");
  }

  /**
   * Loads a page and captures its DOM, screenshot and console output.
   *
   * @param width the window width in pixels
   * @param height the window height, which should fit the whole page
   */
  public RenderedPage render(Path page, int width, int height, boolean isDark) throws Exception {
    Budget.countBrowserContext();
    Path picture = Files.createTempFile(directory, "page", ".png");
    Path dom = Files.createTempFile(directory, "page", ".dom");
    Path log = Files.createTempFile(directory, "page", ".log");
    List<String> command =
        new ArrayList<>(
            List.of(
                program.toString(),
                "--headless",
                "--no-sandbox",
                "--disable-gpu",
                "--hide-scrollbars",
                "--force-device-scale-factor=1",
                "--force-color-profile=srgb",
                "--user-data-dir=" + Files.createTempDirectory(directory, "profile"),
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-default-apps",
                "--disable-extensions",
                "--disable-sync",
                "--no-pings",
                "--host-resolver-rules=MAP * ~NOTFOUND",
                "--enable-logging=stderr",
                "--v=0",
                "--blink-settings=preferredColorScheme=" + (isDark ? 0 : 1),
                "--window-size=" + width + "," + height,
                "--screenshot=" + picture,
                "--dump-dom",
                page.toUri().toString()));
    Process process =
        new ProcessBuilder(command)
            .redirectOutput(dom.toFile())
            .redirectError(log.toFile())
            .start();
    boolean isOver = process.waitFor(RENDER_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    if (!isOver) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
    String errorOutput = Files.readString(log, StandardCharsets.UTF_8);
    assertTrue(isOver, errorOutput);
    assertEquals(0, process.exitValue(), errorOutput);
    BufferedImage image = ImageIO.read(picture.toFile());
    List<String> console = errorOutput.lines().filter(line -> line.contains(":CONSOLE")).toList();
    return new RenderedPage(Files.readString(dom), image, console);
  }
}
