package io.meshpay.simulator.replica;

import io.meshpay.core.data.DataRefusedException;
import io.meshpay.core.data.SimulatedDiskTree;
import io.meshpay.core.lifecycle.Lifecycle;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.invariant.Invariant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * The files of an authority's machine, and the faults that hit its {@link Lifecycle}: a crash or a
 * copy at any disk operation, and an operator who later starts on that copy.
 *
 * <p>It knows, independently of the data's ids, which copies the manual promises to refuse: those
 * from before the key last began voting, stopped cleanly, or took a step of a committee change. A
 * copy from within a run that later crashed, or one with the key's marker, is not among them.
 */
public final class SimulatedMachine {
  public static final Path DATA = Path.of("/data");
  static final Path KEY = Path.of("/key/authority.key");

  /** About the number of steps of one start, stop or switch. */
  private static final int STEPS = 16;

  /** An action that may hit a disk failure. */
  public interface DiskAction {
    void run() throws IOException;
  }

  /** Ends the process between two disk operations. No production code catches it. */
  public static final class StepCrash extends Error {
    private StepCrash() {
      super("crashes between two disk operations", null, false, false);
    }
  }

  /** The files at one moment. They are outdated in all later generations. */
  public record Image(SimulatedDiskTree files, int generation) {}

  private final SimulatedDiskTree files;
  private final SplittableRandom random;
  private int segmentScale = 1;
  private boolean takesCopies;
  private int crashesLeft;
  private int generation;

  /** The generation in which the machine got its current key. */
  private int keyGeneration;

  private @Nullable Image copy;

  /** The files that the operator has set aside to start on other data. */
  private @Nullable SimulatedDiskTree newest;

  /** The directory that the other data has replaced. */
  private Path replaced = DATA;

  private boolean mustRefuse;

  public SimulatedMachine(SplittableRandom random) {
    this(new SimulatedDiskTree(random.split()), random);
  }

  SimulatedMachine(SimulatedDiskTree files, SplittableRandom random) {
    this.files = files;
    this.random = random;
  }

  /** Moves the key file and leaves a symbolic link, beside which the marker stays behind. */
  public void moveKey() {
    files.link(KEY, KEY.resolveSibling("moved.key"));
  }

  public SimulatedDiskTree files() {
    return files;
  }

  int segmentScale() {
    return segmentScale;
  }

  /**
   * Makes new journal segments a multiple of the smallest, which admits about two changes at once.
   */
  public void segmentScale(int times) {
    segmentScale = times;
  }

  /** Lets up to this many of the next starts, stops and switches crash. */
  public void allowCrashes(int count) {
    crashesLeft = count;
  }

  /** Runs calls of the lifecycle. If they throw {@link StepCrash}, the caller ends the process. */
  public void run(DiskAction calls) throws IOException {
    files.beforeStep(this::step);
    try {
      calls.run();
    } finally {
      files.beforeStep(() -> {});
    }
  }

  /** Runs calls after which the key must refuse all other copies of its data. */
  public void runAndOutdateCopies(DiskAction calls) throws IOException {
    newest = null;
    run(calls);
    outdateCopies();
  }

  void outdateCopies() {
    generation++;
  }

  void step() {
    if (takesCopies && SeededRandom.oneIn(4 * STEPS, random)) {
      // The copy may already have the id that the current call is about to record.
      copy = new Image(files.copy(random.split()), generation + 1);
    }
    if (crashesLeft > 0 && SeededRandom.oneIn(STEPS, random)) {
      crashesLeft--;
      throw new StepCrash();
    }
  }

  /** Records that a new key has replaced the old one, so that nothing is outdated for it yet. */
  public void onNewKey() {
    keyGeneration = generation;
    newest = null;
  }

  public Image image() {
    return new Image(files.copy(random.split()), generation);
  }

  /** Copies the data now, and from now on at random steps, for {@link #restoreOutdatedCopy}. */
  public void takeCopy() {
    takesCopies = true;
    copy = image();
  }

  private boolean isOutdated(Image image) {
    return generation > Math.max(image.generation, keyGeneration);
  }

  /** Restores the last copy or an empty disk, if the next start must refuse that. */
  public boolean restoreOutdatedCopy() {
    Image image = SeededRandom.oneIn(8, random) ? new Image(empty(), 0) : copy;
    if (!takesCopies || image == null || !isOutdated(image)) {
      return false;
    }
    restore(image, false);
    return true;
  }

  /** Restores the data directory of a machine that is down, and sets its newest data aside. */
  public void restore(Image image, boolean withKeyMarker) {
    replace(withKeyMarker ? DATA.getRoot() : DATA, image.files);
    mustRefuse = !withKeyMarker && isOutdated(image);
    copy = null;
  }

  /** Restores one directory. The next start may accept it only if it lacks nothing. */
  public void restore(Image image, Path folder) {
    replace(folder, image.files);
  }

  /** Empties a directory without which the next start must be refused. */
  public void lose(Path folder) {
    replace(folder, empty());
    mustRefuse = true;
  }

  private SimulatedDiskTree empty() {
    return new SimulatedDiskTree(random.split());
  }

  private void replace(Path folder, SimulatedDiskTree source) {
    putNewestBack();
    newest = files.copy(random.split());
    replaced = folder;
    files.restore(source, folder);
  }

  /** Returns whether the newest data is set aside, and may still be put back. */
  public boolean hasNewerData() {
    return newest != null;
  }

  /** Puts the newest data back. The key's marker stays, unless it was restored too. */
  public void putNewestBack() {
    if (newest != null) {
      files.restore(newest, replaced);
      newest = null;
      mustRefuse = false;
    }
  }

  /** Checks a start that the lifecycle has allowed to vote. */
  public void onAccepted(String name) {
    if (mustRefuse) {
      throw Invariant.NO_ROLLBACK.violation(name + " starts on data that is outdated");
    }
  }

  /** Checks a start that the lifecycle has refused, and undoes the operator's mistake. */
  public void onRefused(String name, DataRefusedException refusal) {
    if (newest == null) {
      throw Invariant.NO_ROLLBACK.violation(
          name + " refuses its newest data: " + refusal.getMessage(), refusal);
    }
    putNewestBack();
  }
}
