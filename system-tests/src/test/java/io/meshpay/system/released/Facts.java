package io.meshpay.system.released;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * A set of compatibility guarantees: each maps an interface element, such as an option or a JSON
 * field, to its properties. Stored as one line per element.
 */
public final class Facts {
  private static final String OF = ": ";
  private static final String AND = ", ";

  private final SortedMap<String, SortedSet<String>> all = new TreeMap<>();

  static Facts read(Path file) throws IOException {
    Facts facts = new Facts();
    for (String line : Files.readAllLines(file)) {
      int end = line.indexOf(OF);
      for (String fact : line.substring(end + OF.length()).split(AND)) {
        facts.add(line.substring(0, end), fact);
      }
    }
    return facts;
  }

  void write(Path file) throws IOException {
    Files.write(file, lines());
  }

  /** Adds a property of an element. */
  public void add(String thing, String fact) {
    all.computeIfAbsent(thing, first -> new TreeSet<>()).add(fact);
  }

  void addAll(Facts others) {
    others.forEach(this::add);
  }

  /** Returns the facts about elements whose name has the given prefix. */
  Facts of(String start) {
    Facts some = new Facts();
    all.forEach((thing, facts) -> {
      if (thing.startsWith(start)) {
        some.all.put(thing, facts);
      }
    });
    return some;
  }

  /** Returns the facts that are in this set but not in the other. */
  Facts without(Facts others) {
    Facts rest = new Facts();
    for (Map.Entry<String, SortedSet<String>> thing : all.entrySet()) {
      Set<String> there = others.all.getOrDefault(thing.getKey(), new TreeSet<>());
      for (String fact : thing.getValue()) {
        if (!there.contains(fact)) {
          rest.add(thing.getKey(), fact);
        }
      }
    }
    return rest;
  }

  boolean isEmpty() {
    return all.isEmpty();
  }

  /** Passes each element and property pair to the action. */
  void forEach(BiConsumer<String, String> action) {
    all.forEach((thing, facts) -> facts.forEach(fact -> action.accept(thing, fact)));
  }

  List<String> lines() {
    return all.entrySet().stream()
        .map(thing -> thing.getKey() + OF + String.join(AND, thing.getValue()))
        .toList();
  }

  @Override
  public String toString() {
    return String.join("; ", lines());
  }
}
