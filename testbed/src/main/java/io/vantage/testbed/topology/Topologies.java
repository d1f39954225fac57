package io.vantage.testbed.topology;

import com.google.common.base.Splitter;
import com.google.common.primitives.Ints;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Parses the argument of {@code --topology}, which has the form {@code name,1,2} or {@code
 * name,key=1,other=2}, and builds that network.
 */
public final class Topologies {
  private static final int MAX_NODES = 5_000;
  private static final int MAX_TORUS_SIDE = 255;

  private final String text;

  /**
   * The words that have not been parsed yet: the name of the network, and then numbers with or
   * without a key.
   */
  private final List<String> words;

  private Topologies(String text) {
    this.text = text;
    this.words = new ArrayList<>(Splitter.on(',').trimResults().splitToList(text));
  }

  /**
   * Returns the network for a name such as {@code internet2}, {@code linear,3}, {@code tree,2,3} or
   * {@code tree,depth=2,fanout=3}, {@code fattree,4}, {@code ring,6}, {@code torus,3,3}, {@code
   * single,4}, or for the path of a file in GraphML, GML or node-link JSON, alone or after {@code
   * zoo,}. Omitted numbers have Mininet's defaults.
   *
   * @throws IllegalArgumentException if the text does not describe a valid topology
   */
  public static TopologySpec of(String text) {
    String lower = text.toLowerCase(Locale.ROOT);
    if (lower.startsWith("zoo,")) {
      return TopologyFile.read(Path.of(text.substring(4)));
    }
    if (isFile(text)) {
      return TopologyFile.read(Path.of(text));
    }
    Topologies arguments = new Topologies(text);
    TopologySpec topology = arguments.topology();
    arguments.requireNoMore();
    return topology;
  }

  /** Returns whether the text is the path of a file, and not the name of a built-in network. */
  public static boolean isFile(String text) {
    return !text.startsWith("zoo,") && text.matches("(?is).*(/.*|\\.(graphml|xml|gml|json))");
  }

  private TopologySpec topology() {
    return switch (words.remove(0)) {
      case "abilene" -> TopologyFile.builtIn("abilene");
      case "internet2" -> TopologyFile.builtIn("internet2");
      case "minimal" -> single(2);
      case "single" -> single(nextNumber("k", 2, 1, MAX_NODES / 2));
      case "linear" -> linear(nextNumber("k", 2, 1, MAX_NODES / 2));
      case "ring" -> ring(nextNumber("n", 6, 3, MAX_NODES / 2));
      case "fattree" -> fatTree(nextNumber("k", 4, 2, 24));
      case "tree" ->
          tree(nextNumber("depth", 1, 1, MAX_NODES), nextNumber("fanout", 2, 1, MAX_NODES));
      case "torus" -> torus();
      default ->
          throw invalid(
              "must be single,N linear,N ring,N tree,DEPTH,FANOUT fattree,K torus,X,Y"
                  + " abilene internet2 or a file that ends in .graphml, .gml or .json");
    };
  }

  private void checkSize(double nodes) {
    if (nodes > MAX_NODES) {
      throw invalid("has more than " + MAX_NODES + " switches and hosts");
    }
  }

  /** Returns the next number, by its key or by its position, or the default if it is omitted. */
  private int nextNumber(String key, int defaultValue, int min, int max) {
    String word =
        words.stream()
            .filter(each -> each.startsWith(key + "="))
            .findFirst()
            .or(() -> words.stream().filter(each -> !each.contains("=")).findFirst())
            .orElse(Integer.toString(defaultValue));
    words.remove(word);
    String given = word.substring(word.indexOf('=') + 1);
    Integer value = Ints.tryParse(given);
    if (value == null) {
      throw invalid("'" + given + "' is not a whole number");
    } else if (value < min || value > max) {
      throw invalid(key + " must be from " + min + " to " + max + ", got " + value);
    }
    return value;
  }

  private void requireNoMore() {
    if (!words.isEmpty()) {
      throw invalid("unknown argument '" + words.get(0).replaceFirst("=.*", "") + "'");
    }
  }

  private IllegalArgumentException invalid(String problem) {
    return new IllegalArgumentException("topology '" + text + "': " + problem);
  }

  // ---- networks

  /** Returns one switch with n hosts. */
  private static TopologySpec single(int n) {
    TopologyBuilder b = new TopologyBuilder("single," + n);
    addSubtree(1, n, b);
    return b.build();
  }

  /** Returns a chain. Every switch has one host, on port 1. */
  private static TopologySpec linear(int n) {
    TopologyBuilder b = switchesWithHosts("linear," + n, n);
    for (int k = 2; k <= n; k++) {
      b.addLink(k, k - 1);
    }
    return b.build();
  }

  /** Returns a ring. Every switch has one host, on port 1. */
  private static TopologySpec ring(int n) {
    TopologyBuilder b = switchesWithHosts("ring," + n, n);
    for (int k = 1; k <= n; k++) {
      b.addLink(k, k % n + 1);
    }
    return b.build();
  }

  private static TopologyBuilder switchesWithHosts(String name, int n) {
    TopologyBuilder b = new TopologyBuilder(name);
    for (int k = 1; k <= n; k++) {
      b.addHost(b.addSwitch());
    }
    return b;
  }

  /**
   * Returns a grid whose rows and columns are rings, with Mininet's names: sIxJ has datapath ID 256
   * I + J. Every switch has one host, at port 1.
   */
  private TopologySpec torus() {
    int x = nextNumber("x", 3, 3, MAX_TORUS_SIDE);
    int y = nextNumber("y", x, 3, MAX_TORUS_SIDE);
    checkSize(2.0 * x * y);
    TopologyBuilder b = new TopologyBuilder("torus," + x + "," + y);
    for (int i = 0; i < x; i++) {
      for (int j = 0; j < y; j++) {
        String name = "s" + (i + 1) + "x" + (j + 1);
        b.addHost(b.addSwitch(torusNode(i, j), name, name, Optional.empty()));
      }
    }
    for (int i = 0; i < x; i++) {
      for (int j = 0; j < y; j++) {
        b.addLink(torusNode(i, j), torusNode(i, (j + 1) % y));
        b.addLink(torusNode(i, j), torusNode((i + 1) % x, j));
      }
    }
    return b.build();
  }

  private static long torusNode(int i, int j) {
    return 256L * (i + 1) + j + 1;
  }

  /** Returns a tree of switches that are numbered in pre-order, with hosts on the leaves. */
  private TopologySpec tree(int depth, int fanout) {
    checkSize(fanout == 1 ? depth + 1.0 : (Math.pow(fanout, depth + 1.0) - 1) / (fanout - 1.0));
    TopologyBuilder b = new TopologyBuilder("tree," + depth + "," + fanout);
    addSubtree(depth, fanout, b);
    return b.build();
  }

  private static long addSubtree(int depth, int fanout, TopologyBuilder b) {
    long node = b.addSwitch();
    for (int i = 0; i < fanout; i++) {
      if (depth > 1) {
        b.addLink(node, addSubtree(depth - 1, fanout, b));
      } else {
        b.addHost(node);
      }
    }
    return node;
  }

  /**
   * Returns the fat tree of Al-Fares et al. (2008) with k pods. The core switches come first,
   * followed by the aggregation and edge switches of each pod. Each edge switch has k/2 hosts, on
   * the ports after its uplinks.
   */
  private TopologySpec fatTree(int k) {
    if (k % 2 != 0) {
      throw invalid("k must be even");
    }
    checkSize(5.0 * k * k / 4 + k * k * k / 4.0);
    TopologyBuilder b = new TopologyBuilder("fattree," + k);
    int half = k / 2;
    int cores = half * half;
    for (int s = 1; s <= cores + k * k; s++) {
      b.addSwitch();
    }
    for (int pod = 0; pod < k; pod++) {
      int aggregation = cores + pod * k + 1;
      int edge = aggregation + half;
      for (int a = 0; a < half; a++) {
        for (int c = 0; c < half; c++) {
          b.addLink(a * half + c + 1, aggregation + a);
        }
        for (int e = 0; e < half; e++) {
          b.addLink(aggregation + a, edge + e);
        }
      }
      for (int host = 0; host < half * half; host++) {
        b.addHost(edge + host / half);
      }
    }
    return b.build();
  }
}
