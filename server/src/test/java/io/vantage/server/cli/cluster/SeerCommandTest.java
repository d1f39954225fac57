package io.vantage.server.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.server.api.Json;
import io.vantage.server.api.cluster.SeerApi.SeerResponse;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class SeerCommandTest {
  @Test
  void shouldSayThatItIsTooEarlyForAClaim() {
    String record = "'trackRecord':{'moves':2,'failedMoves':0,'sinceMsAgo':9,'savedPercent':%s}";

    assertThat(print(record.formatted("null")))
        .contains("2 moves in 0 min, 0 failed. What they save is not known yet");
    assertThat(print(record.formatted("-3,'savedPercentError':1.5")))
        .contains("0 failed. Predicted response time 3.0 ± 1.5 % higher than without them");
  }

  @Test
  void shouldSayWhatItMeansIfRequestsTakeFarLongerThanPredicted() {
    String partition =
        "'partitions':[{'id':'p1','decision':{'kind':'stay','reason':''},'candidates':[],'moves':[],'measuredMs':%s,'predictedMs':5,'medianErrorPercent':%s}]";

    assertThat(print(partition.formatted(359, 98))).contains("busy machine");
    assertThat(print(partition.formatted(6, 17))).doesNotContain("busy machine");
    assertThat(print(partition.formatted(1, 400))).doesNotContain("busy machine");
  }

  @Test
  void shouldShowTheObjectiveIfItIsSet() {
    assertThat(print("'sites':[['r1','r2'],['r3']],'p99BoundMs':50.0"))
        .contains("seer.sites = [[r1,r2],[r3]]", "seer.p99-bound = 50.0ms");
    assertThat(print("'sites':[],'p99BoundMs':null")).doesNotContain("seer.");
  }

  private static String print(String fields) {
    StringWriter out = new StringWriter();
    String defaults =
        """
        {'strategy':'vantage','term':1,'answeredBy':'r1','replicas':[],'partitions':[],'sites':[],'strategies':[],
         'counters':{'newestFailure':''}}\
        """;
    ObjectNode status = (ObjectNode) Json.MAPPER.readTree(defaults.replace('\'', '"'));
    status.setAll((ObjectNode) Json.MAPPER.readTree("{" + fields.replace('\'', '"') + "}"));
    SeerCommands.printDecisions(
        Json.MAPPER.treeToValue(status, SeerResponse.class), new PrintWriter(out));
    return out.toString();
  }
}
