package io.vantage.server.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.server.rest.TestApi.Answer;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BadRequestsTest {
  private static TestApi api;

  @BeforeAll
  static void startApi() {
    api = new TestApi();
  }

  @AfterAll
  static void stopApi() {
    api.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          POST   | switches/1/flows | {"actions":["output:1"]                       | 400 | body           | is not JSON at line 1
          POST   | switches/1/flows | {"actions":[]} trailing                       | 400 | body           | is not JSON
          POST   | switches/1/flows | {"actions":[],"actions":[]}                   | 400 | body           | Duplicate
          POST   | switches/1/flows | 7                                             | 400 | body           | must be a JSON object
          POST   | switches/1/flows | []                                            | 400 | body           | must list 1 to
          POST   | switches/1/flows | {}                                            | 400 | actions        | is missing
          POST   | switches/1/flows | {"actions":[],"prority":1}                    | 400 | prority        | Did you mean priority?
          POST   | switches/1/flows | {"actions":[],"zzz":1}                        | 400 | zzz            | unknown field. Known: actions, cookie, dpid, gotoTable, hardTimeoutSeconds, idleTimeoutSeconds, match, meter, owner, priority, purpose, table
          POST   | switches/1/flows | {"actions":[],"priority":65536}               | 400 | priority       | whole number from 0 to 65535, got 65536
          POST   | switches/1/flows | {"actions":[],"priority":"high"}              | 400 | priority       | whole number
          POST   | switches/1/flows | {"actions":[],"priority":1.5}                 | 400 | priority       | whole number
          POST   | switches/1/flows | {"actions":[],"table":255}                    | 400 | table          | from 0 to 254
          POST   | switches/1/flows | {"actions":[],"idleTimeoutSeconds":-1}        | 400 | idleTimeoutSeconds | from 0 to 65535
          POST   | switches/1/flows | {"actions":[],"cookie":"0x1ffffffffffff"}     | 400 | cookie         | 48-bit number
          POST   | switches/1/flows | {"actions":[],"owner":3}                      | 400 | owner          | must be a string
          POST   | switches/1/flows | {"actions":[],"gotoTable":0}                  | 400 | gotoTable      | from 1 to 254
          POST   | switches/1/flows | {"actions":[],"table":3,"gotoTable":2}        | 400 | gotoTable      | must be greater than table 3
          POST   | switches/1/flows | {"actions":["fly"]}                           | 400 | actions        | unknown. Known: output
          POST   | switches/1/flows | {"actions":["output:x"]}                      | 400 | actions        | is not a port
          POST   | switches/1/flows | {"actions":7}                                 | 400 | actions        | list of strings
          POST   | switches/1/flows | {"actions":[],"match":[]}                     | 400 | match          | object of fields or a string
          POST   | switches/1/flows | {"actions":[],"match":{"ip_dts":"10.0.0.1"}}  | 400 | match          | Did you mean ip_dst?
          POST   | switches/1/flows | {"actions":[],"match":{"ip_dst":"10.0.0.1"}}  | 400 | match          | ip_dst=10.0.0.1 needs eth_type=0x0800
          POST   | switches/1/flows | {"actions":[],"match":{"eth_dst":"00:zz"}}    | 400 | match          | not a MAC address
          POST   | switches/1/flows | {"actions":[],"match":{"vlan_vid":[1]}}       | 400 | match          | vlan_vid
          POST   | switches/1/flows | {"actions":[],"dpid":"2"}                   | 400 | dpid         | as in the path
          POST   | switches/1/flows | [{"actions":[]},{"actions":[],"table":999}]   | 400 | [1].table      | from 0 to 254
          POST   | switches/1/flows?wait=SOON   | {"actions":[]}                    | 400 | wait           | must be ADDED
          POST   | switches/1/flows?wait=ADDED&timeoutMs=0 | {"actions":[]}         | 400 | timeoutMs      | from 1 to 120000
          POST   | switches/1/flows?timeoutMs=50 | {"actions":[]}                   | 400 | timeoutMs      | only with wait=ADDED
          POST   | switches/1/flows?minIndex=p1:1 | {"actions":[]}                  | 400 | minIndex       | unknown query parameter
          DELETE | switches/1/flows?priority=9&timeoutMs=50 |                       | 400 | timeoutMs      | unknown query parameter
          DELETE | switches/1?minIndex=p1:1 |                                       | 400 | minIndex       | unknown query parameter. This operation has none
          PUT    | switches/1/groups/1?timeoutMs=50 | {"type":"all","buckets":[]}   | 400 | timeoutMs      | unknown query parameter
          DELETE | switches/1/meters/1?minIndex=p1:1 |                              | 400 | minIndex       | unknown query parameter
          POST   | partitions/p1/leader?timeoutMs=50 | {"replica":"r1"}            | 400 | timeoutMs      | unknown query parameter
          POST   | switches/1/flows?wiat=ADDED  | {"actions":[]}                    | 400 | wiat           | Did you mean wait?
          DELETE | switches/1/flows | {"table":0}                                   | 400 | priority       | is missing
          DELETE | switches/1/flows?priority=9x |                                   | 400 | priority       | whole number
          DELETE | switches/1/flows?priority=9&match=in_port |                      | 400 | match          | not a condition
          GET    | switches/zz      |                                               | 400 | dpid         | no switch is named
          GET    | switches?minIndex=1 |                                            | 400 | minIndex       | PARTITION:INDEX
          GET    | switches?minIndex=p1:x |                                         | 400 | minIndex       | PARTITION:INDEX
          GET    | flows?state=ODD |                                               | 400 | state          | must be one of
          GET    | links?color=red |                                               | 400 | color          | unknown query parameter
          POST   | partitions/p1/leader | {}                                       | 400 | replica        | is missing
          POST   | partitions/p1/leader | {"replica":1}                            | 400 | replica        | must be a string
          POST   | partitions/p1/leader | {"replica":"r1","timeoutMs":0}           | 400 | timeoutMs      | from 1 to 60000
          PUT    | switches/1/groups/1 | {"type":"odd","buckets":[]}                | 400 | type           | all, select, indirect, fast-failover
          PUT    | switches/1/groups/1 | {"type":"all","buckets":[{"weigth":1,"actions":[]}]} | 400 | buckets[0].weigth | Did you mean weight?
          PUT    | switches/1/groups/-1 | {"type":"all","buckets":[]}               | 400 | group          | whole number from 0
          PUT    | switches/1/meters/1 | {"unit":"kbps"}                            | 400 | rate           | is missing
          PUT    | switches/1/meters/0 | {"unit":"kbps","rate":1}                   | 400 | meter          | whole number from 1
          GET    | switches?limit=0 |                                               | 400 | limit          | whole number from 1 to 10000, got 0
          GET    | flows?limit=many |                                              | 400 | limit          | whole number
          GET    | flows?limit= |                                                  | 400 | limit          | whole number
          GET    | hosts?offset=-1 |                                               | 400 | offset         | whole number from 0
          GET    | flows?limit=1&limit=2 |                                         | 400 | limit          | must be given once, got 2 values
          GET    | flows?limt=1 |                                                  | 400 | limt           | Did you mean limit?
          GET    | ports?dpid=zz |                                               | 400 | dpid         | no switch is named
          GET    | switches/1/ports?dpid=2 |                                      | 400 | dpid         | unknown query parameter
          GET    | switches/1/ports/counters?seconds=0 |                            | 400 | seconds        | whole number from 1 to 60, got 0
          GET    | alarms?dpid=zz |                                              | 400 | dpid         | no switch is named
          GET    | flows?table=255 |                                               | 400 | table          | from 0 to 254
          GET    | flows?owner= |                                                  | 400 | owner          | 1 to 64 characters
          GET    | groups?state=up |                                               | 400 | state          | must be one of PENDING_ADD, ADDED, PENDING_REMOVE, FAILED, got "up"
          GET    | meters?table=1 |                                                | 400 | table          | unknown query parameter
          GET    | topology?limit=1 |                                              | 400 | limit          | unknown query parameter
          GET    | switches?timeoutMs=0 |                                           | 400 | timeoutMs      | from 1 to 120000
          GET    | hosts/00:00:00:00:00 |                                          | 400 | mac            | is not a MAC address
          GET    | hosts/00:00:00:00:00:0a?vlan=4095 |                             | 400 | vlan           | from 0 to 4094
          GET    | paths |                                                         | 400 | from           | is missing
          GET    | paths?from=1 |                                                  | 400 | to             | is missing
          GET    | paths?from=1&to=nowhere |                                       | 400 | to             | no host is named 'nowhere'
          GET    | paths?from=10.0.0.0/24&to=1 |                                   | 400 | from           | a MAC address, an IP address or a datapath ID
          GET    | switches/1/groups/x |                                            | 400 | group          | whole number from 0
          GET    | switches/1/meters/0 |                                            | 400 | meter          | whole number from 1
          POST   | flows?wait=SOON | {"dpid":"1","actions":[]}                   | 400 | wait           | must be ADDED
          POST   | flows?timeoutMs=50 | {"dpid":"1","actions":[]}                | 400 | timeoutMs      | only with wait=ADDED
          POST   | flows | {"actions":[]}                                          | 400 | dpid         | is missing
          POST   | flows | [{"dpid":"1","actions":[]},{"dpid":"x","actions":[]}] | 400 | [1].dpid   | no switch is named
          DELETE | flows |                                                         | 400 | body           | is missing
          DELETE | flows | {"dpid":"1"}                                          | 400 | priority       | is missing
          DELETE | flows | {"priority":1}                                          | 400 | dpid         | is missing
          DELETE | flows | {"dpid":"77","priority":1}                            | 400 | dpid         | no switch 000000000000004d
          DELETE | flows | {"dpid":"1","priority":1,"actions":[]}                | 400 | actions        | unknown field
          PUT    | seer/strategy | {"strategy":"ratt-only"}                        | 400 | strategy       | Did you mean rtt-only?
          PUT    | seer/strategy | {"strategy":3}                                  | 400 | strategy       | must be a string
          PUT    | seer/strategy | {}                                              | 400 | strategy       | is missing
          PUT    | seer/strategy | {"name":"native"}                               | 400 | name           | unknown field
          PUT    | seer/strategy?now=true | {"strategy":"native"}                  | 400 | now            | unknown query parameter
          GET    | seer?x=1 |                                                      | 400 | x              | unknown query parameter
          DELETE | flows?onwer=a |                                                 | 400 | onwer          | Did you mean owner?
          DELETE | switches/1/flows?match=in_port=1 |                               | 400 | priority       | is missing
          PUT    | configuration/a | {}                                            | 400 | value          | is missing
          PUT    | configuration/a | {"value":1}                                   | 400 | value          | must be a string
          PUT    | configuration/a | {"vlaue":"1"}                                 | 400 | vlaue          | Did you mean value?
          PUT    | configuration/a%20b | {"value":"1"}                             | 400 | key            | letters, digits, dots
          PUT    | configuration/seer.strategy | {"value":"ratt-only"}             | 400 | value          | Did you mean rtt-only?
          PUT    | switches/1/partition | {"partition":3}                           | 400 | partition      | must be a string
          PUT    | switches/1/partition | {"partition":"p2","timeoutMs":0}          | 400 | timeoutMs      | from 1 to 120000
          PUT    | switches/1/groups/1 | {"type":"all","buckets":[{"actions":["output:1"],"watchPort":"up"}]} | 400 | watchPort | is not a port
          PUT    | switches/1/meters/1 | {"unit":"kbps","rate":0}                   | 400 | rate           | whole number from 1
          GET    | health?deep=1 |                                                 | 400 | deep           | unknown query parameter
          """)
  void shouldNameFieldAndRule(
      String method, String path, String body, int status, String field, String rule) {
    Answer answer = api.send(method, "/api/v1/" + path, body == null ? "" : body);

    assertThat(answer.status()).as(answer.toString()).isEqualTo(status);
    assertThat(answer.type()).isEqualTo("application/problem+json");
    assertThat(answer.body().path("status").asInt()).isEqualTo(status);
    String errors =
        StreamSupport.stream(answer.body().path("errors").spliterator(), false)
            .map(error -> error.path("field").asString() + ": " + error.path("rule").asString())
            .collect(Collectors.joining("\n"));
    assertThat(errors).contains(field + ": ").contains(rule).doesNotContain("[Source");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          GET    | switches/77           |                    | no switch 000000000000004d, decimal 77. Known: 0000000000000001, 0000000000000002
          POST   | switches/77/flows     | {"actions":[]}     | no switch 000000000000004d
          GET    | switches/77/groups    |                    | no switch 000000000000004d
          GET    | partitions/p9        |                    | no partition p9. Known: system, p1, p2
          GET    | switches?minIndex=p9:1 |                   | no partition p9
          POST   | partitions/p9/leader | {"replica":"r1"}   | no partition p9
          POST   | partitions/p1/leader | {"replica":"r9"}   | no replica r9. Known: r1
          DELETE | switches/1/flows      | {"priority":4711}  | no rule with table 0, priority 4711 and match ''
          DELETE | switches/1/groups/5   |                    | has no group 5. There are none
          DELETE | switches/1/meters/5   |                    | has no meter 5. There are none
          GET    | hosts/00:00:00:00:00:99 |                 | no host 00:00:00:00:00:99. Known: 00:00:00:00:00:0a
          GET    | flows?dpid=77      |                    | no switch 000000000000004d, decimal 77. Known:
          GET    | alarms?dpid=77     |                    | no switch 000000000000004d
          GET    | switches/77/links     |                    | no switch 000000000000004d
          GET    | switches/1/groups/5   |                    | has no group 5. There are none
          GET    | switches/1/meters/5   |                    | has no meter 5. There are none
          GET    | configuration/none   |                    | no configuration key none. There are none
          DELETE | configuration/none   |                    | no configuration key none
          GET    | paths?from=s77&to=1  |                    | no switch 000000000000004d
          GET    | paths?from=1&to=10.1.1.1 |                | to: no host 10.1.1.1
          DELETE | flows                | {"dpid":"1","priority":4711} | no rule with table 0, priority 4711
          GET    | nothing              |                    | no such resource: GET /api/v1/nothing. Known: /, /api/v1/alarms, /api/v1/apps
          GET    | seer/partitions/p9   |                    | no partition p9. Known: system, p1, p2
          GET    | seer/partitions/system |                  | its leader decides about the others
          GET    | flow                 |                    | no such resource: GET /api/v1/flow. Did you mean /api/v1/flows?
          """)
  void shouldTellWhatExistsInstead(String method, String path, String body, String detail) {
    Answer answer = api.send(method, "/api/v1/" + path, body == null ? "" : body);

    assertThat(answer.status()).as(answer.toString()).isEqualTo(404);
    assertThat(answer.type()).isEqualTo("application/problem+json");
    assertThat(answer.body().path("detail").asString()).contains(detail);
  }

  @Test
  void shouldNameThePathWhoseStartIsMissing() {
    Answer answer = api.send("GET", "/switches", "");

    assertThat(answer.body().path("title").asString()).isEqualTo("Not Found");
    assertThat(answer.body().path("detail").asString()).endsWith("Did you mean /api/v1/switches?");
  }

  @Test
  void shouldNameTheMethodsOfAResource() {
    Answer answer = api.send("PUT", "/api/v1/switches", "{}");

    assertThat(answer.status()).isEqualTo(405);
    assertThat(answer.body().path("detail").asString())
        .isEqualTo("PUT is not possible at /api/v1/switches. Possible: GET, HEAD");
  }

  @Test
  void shouldRefuseBodiesThatAreTooLarge() {
    String large = "{\"owner\":\"" + "x".repeat(4 << 20) + "\"}";

    assertThat(api.send("POST", "/api/v1/switches/1/flows", large).status()).isEqualTo(413);
  }

  @Test
  void shouldRefuseWhatIsNotAllowedNow() {
    Answer answer = api.send("DELETE", "/api/v1/switches/1", "");

    assertThat(answer.status()).isEqualTo(409);
    assertThat(answer.body().path("detail").asString()).contains("connected");
  }

  @Test
  void shouldListEveryProblemOfARequest() {
    Answer answer =
        api.send("POST", "/api/v1/switches/1/flows", "{\"table\":999,\"priority\":-1,\"x\":1}");

    assertThat(answer.body().path("errors")).hasSize(4);
  }

  @Test
  void shouldListEveryWrongParameterOfARequest() {
    Answer answer = api.send("GET", "/api/v1/flows?limit=0&offset=x&state=odd&zzz=1", "");

    assertThat(answer.status()).isEqualTo(400);
    assertThat(answer.body().path("errors").findValuesAsString("field"))
        .containsExactlyInAnyOrder("zzz", "state", "limit", "offset");
  }

  @ParameterizedTest
  @ValueSource(strings = {"text/plain", ""})
  void shouldRefuseBodiesThatAreNotDeclaredAsJson(String type) {
    Answer answer =
        api.send(
            "POST",
            "/api/v1/flows",
            "{\"dpid\":\"1\",\"actions\":[]}",
            Map.of("Content-Type", type));

    assertThat(answer.status()).isEqualTo(415);
    assertThat(answer.body().path("detail").asString()).contains("application/json");
  }
}
