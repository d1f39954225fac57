package io.vantage.testbed.experiment.report;

import com.google.common.collect.Maps;
import com.google.common.primitives.Doubles;
import com.google.common.primitives.Ints;
import io.vantage.testbed.topology.Coordinates;
import io.vantage.testbed.topology.Sites;
import io.vantage.testbed.topology.TopologySpec;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.jgrapht.Graph;
import org.jgrapht.alg.drawing.FRLayoutAlgorithm2D;
import org.jgrapht.alg.drawing.model.Box2D;
import org.jgrapht.alg.drawing.model.LayoutModel2D;
import org.jgrapht.alg.drawing.model.MapLayoutModel2D;
import org.jgrapht.alg.drawing.model.Point2D;
import org.jgrapht.graph.DefaultEdge;
import org.jgrapht.graph.Pseudograph;

/**
 * Draws a network with the sites of its replicas. Each switch has the colour of its nearest
 * replica.
 */
public final class SiteMap {
  private static final double WIDTH = 820;
  private static final double HEIGHT = 440;
  private static final double MARGIN = 50;

  /** Larger networks have no room for the names of all switches. */
  private static final int MAX_LABELS = 40;

  private SiteMap() {}

  /**
   * Returns the drawing as SVG. A network without coordinates is laid out as if its links were
   * springs.
   */
  public static String draw(Sites sites, int[] replicaSites, String title) {
    TopologySpec topology = sites.topology();
    Map<Long, Point2D> positions =
        scaled(
            topology.switches().stream().allMatch(node -> node.coordinates().isPresent())
                ? onMap(topology)
                : bySprings(topology));
    Svg svg = new Svg(WIDTH + 2 * MARGIN, HEIGHT + 2 * MARGIN, title);
    for (TopologySpec.SwitchLink link : topology.links()) {
      Point2D a = positions.get(link.a().datapathId());
      Point2D b = positions.get(link.b().datapathId());
      svg.line(a.getX(), a.getY(), b.getX(), b.getY(), "#bbbbbb");
    }
    for (int site = 0; site < sites.size(); site++) {
      int from = site;
      double[] delays =
          Arrays.stream(replicaSites).mapToDouble(to -> sites.delay(from, to)).toArray();
      String colour = LineStyle.colour(Doubles.indexOf(delays, Doubles.min(delays)));
      Point2D at = positions.get(sites.dpid(site));
      int replica = Ints.indexOf(replicaSites, site);
      svg.dot(at.getX(), at.getY(), replica < 0 ? 4 : 10, colour);
      if (replica >= 0) {
        svg.heading(at.getX() + 13, at.getY() + 4, "r" + (replica + 1) + " " + sites.label(site));
      } else if (sites.size() <= MAX_LABELS) {
        svg.text(at.getX(), at.getY() - 7, "middle", sites.label(site));
      }
    }
    return svg.finish();
  }

  private static Map<Long, Point2D> onMap(TopologySpec topology) {
    Map<Long, Coordinates> all =
        topology.switches().stream()
            .collect(
                Collectors.toMap(
                    TopologySpec.SwitchNode::datapathId, node -> node.coordinates().orElseThrow()));
    double latitude =
        all.values().stream().mapToDouble(Coordinates::latitude).average().orElseThrow();
    return Maps.transformValues(
        all, at -> Point2D.of(at.longitude() * Math.cos(Math.toRadians(latitude)), -at.latitude()));
  }

  private static Map<Long, Point2D> bySprings(TopologySpec topology) {
    Graph<Long, DefaultEdge> graph = new Pseudograph<>(DefaultEdge.class);
    topology.switches().forEach(node -> graph.addVertex(node.datapathId()));
    topology.links().forEach(link -> graph.addEdge(link.a().datapathId(), link.b().datapathId()));
    LayoutModel2D<Long> layout = new MapLayoutModel2D<>(Box2D.of(WIDTH, HEIGHT));
    new FRLayoutAlgorithm2D<Long, DefaultEdge>(
            FRLayoutAlgorithm2D.DEFAULT_ITERATIONS,
            FRLayoutAlgorithm2D.DEFAULT_NORMALIZATION_FACTOR,
            new Random(1))
        .layout(graph, layout);
    return layout.collect();
  }

  /** Fits points into the drawing, without distorting them. */
  private static Map<Long, Point2D> scaled(Map<Long, Point2D> points) {
    DoubleSummaryStatistics x =
        points.values().stream().mapToDouble(Point2D::getX).summaryStatistics();
    DoubleSummaryStatistics y =
        points.values().stream().mapToDouble(Point2D::getY).summaryStatistics();
    double unitsPerPixel =
        Doubles.max(
            (x.getMax() - x.getMin()) / WIDTH,
            (y.getMax() - y.getMin()) / HEIGHT,
            Double.MIN_NORMAL);
    return Maps.transformValues(
        points,
        at ->
            Point2D.of(
                MARGIN + (at.getX() - x.getMin()) / unitsPerPixel,
                MARGIN + (at.getY() - y.getMin()) / unitsPerPixel));
  }
}
