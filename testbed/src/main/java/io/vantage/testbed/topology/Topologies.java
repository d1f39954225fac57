package io.vantage.testbed.topology;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Splitter;
import com.google.common.primitives.Ints;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Parses the argument of {@code --topology}, which has the form {@code name,1,2} or {@code
 * name,key=1,other=2}, and builds that network.
 */
public final class Topologies {
  private static final int MAX_COUNT = 5_000;
  private static final int MAX_TORUS_SIDE = 255;
  private static final int MAX_TREE_DEPTH = 100;

  /** A path, which may contain commas, and the arguments after it. */
  private static final Pattern FILE =
      Pattern.compile("(?is)(?:zoo,(?:file=)?)?(.*?)((?:,\\d+|,\\w+=[^,/]*)*)");

  /** The arguments that have not been parsed yet. */
  private final List<String> words;

  private final TopologyBuilder builder;

  /** The name of the network, with the arguments that change its shape or its delays. */
  private final StringJoiner name = new StringJoiner(",");

  private final Optional<String> delay;

  private Topologies(String arguments) {
    words =
        new ArrayList<>(Splitter.on(',').trimResults().omitEmptyStrings().splitToList(arguments));
    delay = take(word -> word.startsWith("delay="));
    builder = new TopologyBuilder(delay.map(Quantity.MILLISECONDS::parse));
  }

  /**
   * Returns the network for a name such as {@code internet2}, {@code ring,6} or {@code
   * tree,depth=2,fanout=3}, or for the path of a file in GraphML, GML or node-link JSON, alone or
   * after {@code zoo,}. Omitted numbers have Mininet's defaults. Most networks take the number of
   * hosts per switch as their last number. All take {@code delay=5ms} for links without a delay or
   * length.
   *
   * @throws IllegalArgumentException if the text does not describe a valid topology
   */
  public static TopologySpec of(String text) {
    try {
      Matcher file = FILE.matcher(text);
      return (text.startsWith("zoo,") || isFile(text)) && file.matches()
          ? new Topologies(file.group(2)).fromFile(Path.of(file.group(1)))
          : new Topologies(text).builtIn();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("topology '" + text + "': " + e.getMessage(), e);
    }
  }

  /**
   * Returns whether the text begins with the path of a file, and not with the name of a built-in
   * network.
   */
  public static boolean isFile(String text) {
    return !text.startsWith("zoo,") && text.matches("(?is).*(/.*|\\.(graphml|xml|gml|json)(,.*)?)");
  }

  /** Returns the paths of the topology files in a folder, sorted by name. */
  public static List<String> filesIn(Path folder) {
    return Stream.ofNullable(folder.toFile().list())
        .flatMap(Arrays::stream)
        .filter(Topologies::isFile)
        .sorted()
        .map(file -> folder.resolve(file).toString())
        .toList();
  }

  private TopologySpec fromFile(Path file) {
    name.add(String.valueOf(file.getFileName()));
    TopologyFile.read(file, builder, hosts("hosts"));
    return build();
  }

  private TopologySpec builtIn() {
    String kind = words.isEmpty() ? "" : words.remove(0);
    name.add(kind);
    switch (kind) {
      case "abilene", "internet2" -> TopologyFile.readBuiltIn(kind, builder, hosts("hosts"));
      case "minimal" -> addTree(1, 2);
      case "single" -> addTree(1, size("k", 2, 1, MAX_COUNT));
      case "linear" -> addChain(size("k", 2, 1, MAX_COUNT), hosts("n"));
      case "ring" -> addRing(size("n", 6, 3, MAX_COUNT), hosts("hosts"));
      case "fattree" -> addFatTree(size("k", 4, 2, 24));
      case "tree" -> addTree(size("depth", 1, 1, MAX_TREE_DEPTH), size("fanout", 2, 1, MAX_COUNT));
      case "torus" -> addTorus();
      default ->
          throw new IllegalArgumentException(
              "must be single,N linear,N ring,N tree,DEPTH,FANOUT fattree,K torus,X,Y"
                  + " abilene internet2 or a file that ends in .graphml, .gml or .json. In Mininet, a file is zoo,FILE");
    }
    return build();
  }

  private TopologySpec build() {
    if (!words.isEmpty()) {
      throw new IllegalArgumentException(
          "unknown argument '" + words.get(0).replaceFirst("=.*", "") + "'");
    }
    delay.ifPresent(time -> name.add("delay=" + time));
    return builder.build(name.toString());
  }

  private int hosts(String key) {
    return nextNumber(key, 1, 0, MAX_COUNT);
  }

  private int size(String key, int defaultValue, int min, int max) {
    int size = nextNumber(key, defaultValue, min, max);
    name.add(Integer.toString(size));
    return size;
  }

  /** Returns the next number, by its key or by its position, or the default if it is omitted. */
  private int nextNumber(String key, int defaultValue, int min, int max) {
    String given =
        take(word -> word.startsWith(key + "="))
            .or(() -> take(word -> !word.contains("=")))
            .orElse(Integer.toString(defaultValue));
    Integer value = Ints.tryParse(given);
    checkArgument(value != null, "'%s' is not a whole number", given);
    checkArgument(
        value >= min && value <= max, "%s must be from %s to %s, got %s", key, min, max, value);
    return value;
  }

  /** Removes the first argument that matches, and returns its value. */
  private Optional<String> take(Predicate<String> matches) {
    Optional<String> found = words.stream().filter(matches).findFirst();
    found.ifPresent(words::remove);
    return found.map(word -> word.substring(word.indexOf('=') + 1));
  }

  // ---- networks

  private void addChain(int switches, int hosts) {
    addSwitches(switches, hosts);
    for (int k = 2; k <= switches; k++) {
      builder.addLink(k, k - 1);
    }
  }

  private void addRing(int switches, int hosts) {
    addSwitches(switches, hosts);
    for (int k = 1; k <= switches; k++) {
      builder.addLink(k, k % switches + 1);
    }
  }

  private void addSwitches(int switches, int hosts) {
    for (int k = 1; k <= switches; k++) {
      builder.addHosts(builder.addSwitch(), hosts);
    }
  }

  /**
   * Adds a grid whose rows and columns are rings, with Mininet's names: sIxJ has datapath ID 256 I
   * + J.
   */
  private void addTorus() {
    int x = size("x", 3, 3, MAX_TORUS_SIDE);
    int y = size("y", x, 3, MAX_TORUS_SIDE);
    int hosts = hosts("n");
    for (int i = 0; i < x; i++) {
      for (int j = 0; j < y; j++) {
        String position = (i + 1) + "x" + (j + 1);
        long node =
            builder.addSwitch(torusNode(i, j), "s" + position, "s" + position, Optional.empty());
        for (int host = 1; host <= hosts; host++) {
          builder.addHost(node, "h" + position + (hosts == 1 ? "" : "x" + host));
        }
      }
    }
    for (int i = 0; i < x; i++) {
      for (int j = 0; j < y; j++) {
        builder.addLink(torusNode(i, j), torusNode(i, (j + 1) % y));
        builder.addLink(torusNode(i, j), torusNode((i + 1) % x, j));
      }
    }
  }

  private static long torusNode(int i, int j) {
    return 256L * (i + 1) + j + 1;
  }

  /**
   * Adds a tree of switches that are numbered in pre-order, with hosts on the leaves. Returns its
   * root.
   */
  private long addTree(int depth, int fanout) {
    long root = builder.addSwitch();
    if (depth == 1) {
      builder.addHosts(root, fanout);
    } else {
      for (int i = 0; i < fanout; i++) {
        builder.addLink(root, addTree(depth - 1, fanout));
      }
    }
    return root;
  }

  /**
   * Adds the fat tree of Al-Fares et al. (2008) with k pods. The core switches come first, followed
   * by the aggregation and edge switches of each pod. Each edge switch has k/2 hosts, on the ports
   * after its uplinks.
   */
  private void addFatTree(int k) {
    checkArgument(k % 2 == 0, "k must be even, got %s", k);
    int half = k / 2;
    int cores = half * half;
    addSwitches(cores + k * k, 0);
    for (int pod = 0; pod < k; pod++) {
      int aggregation = cores + pod * k + 1;
      int edge = aggregation + half;
      for (int a = 0; a < half; a++) {
        for (int c = 0; c < half; c++) {
          builder.addLink(a * half + c + 1, aggregation + a);
        }
        for (int e = 0; e < half; e++) {
          builder.addLink(aggregation + a, edge + e);
        }
      }
      for (int e = 0; e < half; e++) {
        builder.addHosts(edge + e, half);
      }
    }
  }
}
