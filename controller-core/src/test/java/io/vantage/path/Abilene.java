package io.vantage.path;

import io.vantage.model.DatapathId;
import java.util.ArrayList;
import java.util.List;

/** The backbone of Internet2 as it was: 11 switches, 14 cables. */
public final class Abilene {
  public static final int SWITCHES = 11;
  public static final int SEATTLE = 1;
  public static final int WASHINGTON = 11;

  private static final List<String> NAMES =
      List.of(
          "SEAT", "SNVA", "LOSA", "DNVR", "KSCY", "HSTN", "IPLS", "CHIN", "ATLA", "NYCM", "WASH");

  private static final int[][] CABLES = {
    {1, 2},
    {1, 4},
    {2, 3},
    {2, 4},
    {3, 6},
    {4, 5},
    {5, 6},
    {5, 7},
    {6, 9},
    {7, 8},
    {7, 9},
    {8, 10},
    {9, 11},
    {10, 11},
  };

  private Abilene() {}

  public static TopologyBuilder builder() {
    TopologyBuilder builder = new TopologyBuilder(SWITCHES);
    for (int[] cable : CABLES) {
      builder.link(cable[0], cable[1]);
    }
    return builder;
  }

  /** The names of a path's switches. */
  public static List<String> names(Path path) {
    List<String> names = new ArrayList<>();
    names.add(name(path.from().dpid()));
    path.links().forEach(link -> names.add(name(link.to().dpid())));
    return names;
  }

  private static String name(DatapathId dpid) {
    return NAMES.get((int) dpid.value() - 1);
  }
}
