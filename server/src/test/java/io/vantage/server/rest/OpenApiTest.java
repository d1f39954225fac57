package io.vantage.server.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.reflect.ClassPath;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.swagger.v3.parser.OpenAPIV3Parser;
import io.swagger.v3.parser.core.models.SwaggerParseResult;
import io.vantage.cluster.PartitionId;
import io.vantage.kit.AppJars;
import io.vantage.model.DatapathId;
import io.vantage.network.NetworkCommand;
import io.vantage.network.TestNetwork;
import io.vantage.network.store.DesiredState;
import io.vantage.server.api.Json;
import io.vantage.server.api.rules.FlowApi;
import io.vantage.server.api.schema.Route;
import io.vantage.server.api.schema.Tagged;
import io.vantage.server.backup.BackupFile;
import io.vantage.server.rest.TestApi.Answer;
import io.vantage.server.security.Tokens;
import java.io.IOException;
import java.lang.reflect.Method;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Checks that the OpenAPI document is valid and that responses match it. */
class OpenApiTest {
  private static final SchemaRegistry REGISTRY =
      SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12);

  /** Operations that one replica refuses without Open vSwitch, a failed link or an upgrade. */
  private static final Set<String> REFUSED_ALONE =
      Set.of(
          "rollBackApp",
          "drainReplica",
          "changeMembers",
          "addPartition",
          "listQueues",
          "putQueue",
          "removeQueue",
          "forgetLink");

  /** Requests in order; later ones depend on the effects of earlier ones. */
  private static final List<Example> EXAMPLES =
      """
      getHealth            | 200 | GET    /health
      getHealthOfApi       | 200 | GET    /api/v1/health
      getMetrics           | 200 | GET    /metrics
      getCluster           | 200 | GET    /api/v1/cluster
      listReplicas         | 200 | GET    /api/v1/replicas
      drainReplica         | 409 | PUT    /api/v1/replicas/r1/drain
      drainReplica         | 404 | PUT    /api/v1/replicas/r9/drain
      undrainReplica       | 200 | DELETE /api/v1/replicas/r1/drain
      getUpgrade           | 200 | GET    /api/v1/upgrade
      holdUpgrade          | 200 | PUT    /api/v1/upgrade/hold
      finishUpgrade        | 200 | POST   /api/v1/upgrade/finish?force=true
      compareStates        | 200 | POST   /api/v1/comparisons
      listMembers          | 200 | GET    /api/v1/members
      listPartitions       | 200 | GET    /api/v1/partitions?limit=2&offset=1
      getPartition         | 200 | GET    /api/v1/partitions/p1
      getPartition         | 404 | GET    /api/v1/partitions/p9
      transferLeadership   | 200 | POST   /api/v1/partitions/p1/leader | {"replica":"r1"}
      addPartition         | 409 | POST   /api/v1/partitions | {"id":"p9"}
      getMemberChange      | 200 | GET    /api/v1/members/change
      changeMembers        | 409 | PUT    /api/v1/members/change | {"remove":"r1"}
      changeMembers        | 400 | PUT    /api/v1/members/change | {}
      cancelMemberChange   | 200 | DELETE /api/v1/members/change
      transferLeadership   | 404 | POST   /api/v1/partitions/p1/leader | {"replica":"r9"}
      listSwitches          | 200 | GET    /api/v1/switches?limit=1
      listSwitches          | 504 | GET    /api/v1/switches?minIndex=p1:999999&timeoutMs=20
      getSwitch            | 200 | GET    /api/v1/switches/1
      getSwitch            | 404 | GET    /api/v1/switches/77
      listPorts            | 200 | GET    /api/v1/ports?dpid=1
      listPorts            | 404 | GET    /api/v1/ports?dpid=77
      listPortsOfSwitch    | 200 | GET    /api/v1/switches/1/ports
      setStateOfPort       | 200 | PUT    /api/v1/switches/1/ports/1/state | {"enabled":true}
      listQueues           | 409 | GET    /api/v1/switches/1/queues
      putQueue             | 409 | PUT    /api/v1/switches/1/ports/1/queues/1 | {"maxKbps":1000}
      putQueue             | 400 | PUT    /api/v1/switches/1/ports/1/queues/1 | {"minKbps":2000,"maxKbps":1000}
      removeQueue          | 409 | DELETE /api/v1/switches/1/ports/1/queues/1
      setStateOfPort       | 404 | PUT    /api/v1/switches/1/ports/9/state | {"enabled":true}
      setStateOfPort       | 409 | PUT    /api/v1/switches/1/ports/2/state | {"enabled":true}
      setStateOfPort       | 503 | PUT    /api/v1/switches/2/ports/1/state | {"enabled":true}
      getCountersOfSwitch  | 200 | GET    /api/v1/switches/1/ports/counters
      getCountersOfSwitch  | 200 | GET    /api/v1/switches/1/ports/counters?seconds=1
      getCountersOfSwitch  | 404 | GET    /api/v1/switches/77/ports/counters
      getCountersOfSwitch  | 503 | GET    /api/v1/switches/2/ports/counters
      getCounters          | 200 | GET    /api/v1/counters
      listTables           | 200 | GET    /api/v1/tables
      listTablesOfSwitch   | 200 | GET    /api/v1/switches/1/tables
      exportCounters       | 200 | GET    /api/v1/counters.csv?dpid=1
      followCounters       | 404 | GET    /api/v1/counters/stream?dpid=77
      listAlarms           | 200 | GET    /api/v1/alarms?dpid=1
      readCapture          | 200 | GET    /api/v1/capture?dpid=1&all=true
      readCapture          | 400 | GET    /api/v1/capture?after=yesterday
      getConvergence       | 200 | GET    /api/v1/convergence
      listLinks            | 200 | GET    /api/v1/links
      listLinksOfSwitch    | 200 | GET    /api/v1/switches/1/links
      changeLink           | 404 | POST   /api/v1/switches/1/links/77 | {"weight":5}
      changeLink           | 200 | POST   /api/v1/switches/1/links/2 | {"weight":5}
      forgetLink           | 404 | DELETE /api/v1/switches/1/links/2
      listPaths            | 200 | GET    /api/v1/paths/alternatives?from=1&to=2&metric=latency
      listRoutes           | 200 | GET    /api/v1/routes
      changeRoutes         | 400 | POST   /api/v1/routes | {"add":[{"prefix":"10.8.0.0/16","via":"10.0.3.1"}]}
      changeRoutes         | 200 | POST   /api/v1/routes | {"withdraw":["10.8.0.0/16"]}
      listHosts            | 200 | GET    /api/v1/hosts
      listHostsOfSwitch    | 200 | GET    /api/v1/switches/1/hosts
      getHost              | 200 | GET    /api/v1/hosts/00:00:00:00:00:0a
      getHost              | 404 | GET    /api/v1/hosts/00:00:00:00:00:0b
      getTopology          | 200 | GET    /api/v1/topology
      getPath              | 200 | GET    /api/v1/paths?from=00:00:00:00:00:0a&to=2
      getPath              | 200 | GET    /api/v1/paths?from=2&to=127.0.0.1
      getPath              | 404 | GET    /api/v1/paths?from=1&to=10.9.9.9
      getPath              | 404 | GET    /api/v1/paths?from=1&to=3
      addFlows             | 200 | POST   /api/v1/flows?wait=ADDED | [{"dpid":"1","actions":["output:2"],"owner":"a"},{"dpid":"2","actions":[]}]
      addFlows             | 200 | POST   /api/v1/flows | {"dpid":"2","priority":9,"match":"in_port=1","actions":["drop"],"owner":"a"}
      addFlowsOfSwitch     | 200 | POST   /api/v1/switches/1/flows | {"priority":8,"match":{"in_port":1,"eth_type":"0x0800","ip_dst":"10.0.0.2"},"actions":["output:local"],"gotoTable":1,"meter":3,"cookie":7}
      addFlowsOfSwitch     | 200 | POST   /api/v1/switches/1/flows?wait=ADDED&timeoutMs=5000 | [{"priority":7,"actions":[]},{"priority":6,"actions":[]}]
      addFlowsOfSwitch     | 404 | POST   /api/v1/switches/77/flows | {"actions":[]}
      listFlows            | 200 | GET    /api/v1/flows?state=ADDED&table=0
      listFlowsOfSwitch    | 200 | GET    /api/v1/switches/1/flows?owner=rest
      removeFlowsOfSwitch  | 200 | DELETE /api/v1/switches/1/flows?priority=7
      removeFlowsOfSwitch  | 200 | DELETE /api/v1/switches/1/flows | {"priority":6}
      removeFlowsOfSwitch  | 404 | DELETE /api/v1/switches/1/flows | {"priority":4711}
      removeFlowsOfSwitch  | 400 | DELETE /api/v1/switches/1/flows?priority=7 | {"priority":6}
      removeFlows          | 200 | DELETE /api/v1/flows | [{"dpid":"1","priority":8,"match":"in_port=1,ip,ip_dst=10.0.0.2"},{"dpid":"2","priority":100}]
      removeFlows          | 200 | DELETE /api/v1/flows?owner=a
      removeFlows          | 404 | DELETE /api/v1/flows | {"dpid":"1","priority":4711}
      putGroup             | 200 | PUT    /api/v1/switches/1/groups/7 | {"type":"fast-failover","buckets":[{"watchPort":1,"actions":["output:1"]},{"watchPort":"local","actions":"drop"}]}
      putGroup             | 412 | PUT    /api/v1/switches/1/groups/8 | {"type":"all"} | "99"
      putGroup             | 404 | PUT    /api/v1/switches/77/groups/8 | {"type":"all"}
      getGroup             | 200 | GET    /api/v1/switches/1/groups/7
      getGroup             | 404 | GET    /api/v1/switches/1/groups/8
      listProtection       | 200 | GET    /api/v1/links/protection
      listGroups           | 200 | GET    /api/v1/groups?dpid=1&state=PENDING_ADD
      listGroupsOfSwitch   | 200 | GET    /api/v1/switches/1/groups?owner=rest
      removeGroup          | 412 | DELETE /api/v1/switches/1/groups/7 | | "99"
      removeGroup          | 200 | DELETE /api/v1/switches/1/groups/7 | | *
      putMeter             | 200 | PUT    /api/v1/switches/1/meters/3 | {"unit":"kbps","rate":1000,"burst":10}
      putMeter             | 412 | PUT    /api/v1/switches/1/meters/3 | {"unit":"kbps","rate":1} | "99"
      getMeter             | 200 | GET    /api/v1/switches/1/meters/3
      listMeters           | 200 | GET    /api/v1/meters?limit=5
      listMetersOfSwitch   | 200 | GET    /api/v1/switches/1/meters
      removeMeter          | 200 | DELETE /api/v1/switches/1/meters/3
      removeMeter          | 404 | DELETE /api/v1/switches/1/meters/9
      putIntent            | 200 | PUT    /api/v1/intents/web | {"type":"host-to-host","a":"00:00:00:00:00:0a","b":"00:00:00:00:00:0b","protect":true,"avoidSwitches":["7"],"avoidLinks":[{"from":{"dpid":"1","port":2},"to":{"dpid":"2","port":1}}],"bandwidthMbps":10,"maxLatencyMillis":2.5}
      putIntent            | 200 | PUT    /api/v1/intents/web | {"type":"multi-point","ingress":["1/1"],"egress":["2/2",{"dpid":2,"port":"3"}],"match":{"eth_type":"0x0800"}}
      putIntent            | 400 | PUT    /api/v1/intents/web | {"type":"point-to-point","ingress":["1/1"],"egress":["1/1"]}
      addIntent            | 200 | POST   /api/v1/intents | {"type":"point-to-point","ingress":["1/1"],"egress":["2/2"],"match":"ip,ip_dst=10.0.0.2"}
      getIntent            | 200 | GET    /api/v1/intents/web
      getIntent            | 404 | GET    /api/v1/intents/none
      listIntents          | 200 | GET    /api/v1/intents?state=INSTALLING&limit=1
      removeIntent         | 200 | DELETE /api/v1/intents/web
      removeIntent         | 404 | DELETE /api/v1/intents/none
      putConfiguration     | 200 | PUT    /api/v1/configuration/a.b | {"value":"1"}
      putConfiguration     | 412 | PUT    /api/v1/configuration/a.b | {"value":"2"} | "0"
      putConfiguration     | 409 | PUT    /api/v1/configuration/cluster.secret | {"value":"2"}
      getConfiguration     | 200 | GET    /api/v1/configuration/a.b
      getConfiguration     | 404 | GET    /api/v1/configuration/a.c
      listConfiguration    | 200 | GET    /api/v1/configuration
      removeConfiguration  | 200 | DELETE /api/v1/configuration/a.b | | *
      removeConfiguration  | 404 | DELETE /api/v1/configuration/a.c
      getSeer              | 200 | GET    /api/v1/seer
      getSeerHistory       | 200 | GET    /api/v1/seer/history
      explainPartition     | 200 | GET    /api/v1/seer/partitions/p1
      explainPartition     | 404 | GET    /api/v1/seer/partitions/system
      chooseStrategy       | 200 | PUT    /api/v1/seer/strategy | {"strategy":"remote"}
      getRound             | 200 | GET    /api/v1/seer/round
      submitMoves          | 200 | POST   /api/v1/seer/moves | {"leaders":[],"switches":[]}
      submitMoves          | 404 | POST   /api/v1/seer/moves | {"leaders":[{"partition":"p1","to":"r9","reason":""}],"switches":[]}
      chooseStrategy       | 200 | PUT    /api/v1/seer/strategy | {"strategy":"rtt-only"}
      getRound             | 409 | GET    /api/v1/seer/round
      moveSwitch           | 200 | PUT    /api/v1/switches/1/partition | {"partition":"p2"}
      moveSwitch           | 200 | PUT    /api/v1/switches/1/partition | {"partition":"p2"}
      moveSwitch           | 409 | PUT    /api/v1/switches/1/partition | {"partition":"system"}
      forgetSwitch         | 409 | DELETE /api/v1/switches/1
      forgetSwitch         | 200 | DELETE /api/v1/switches/3
      listApps             | 200 | GET    /api/v1/apps
      installApp           | 200 | POST   /api/v1/apps | @mine
      installApp           | 400 | POST   /api/v1/apps | @forwarding
      getApp               | 200 | GET    /api/v1/apps/mine
      getApp               | 404 | GET    /api/v1/apps/none
      getLogOfApp          | 200 | GET    /api/v1/apps/mine/log?after=r1:0
      getLogOfApp          | 400 | GET    /api/v1/apps/mine/log?after=yesterday
      getLogOfApp          | 404 | GET    /api/v1/apps/none/log
      setStateOfApp        | 200 | PUT    /api/v1/apps/mine/state | {"state":"running"}
      setStateOfApp        | 404 | PUT    /api/v1/apps/none/state | {"state":"running"}
      getSettingsOfApp     | 200 | GET    /api/v1/apps/mine/settings
      getSettingsOfApp     | 404 | GET    /api/v1/apps/proxy-arp/settings
      putSettingsOfApp     | 200 | PUT    /api/v1/apps/mine/settings | {"priority":20}
      putSettingsOfApp     | 400 | PUT    /api/v1/apps/mine/settings | {"priority":0}
      changeSettingsOfApp  | 200 | POST   /api/v1/apps/mine/settings | {"priority":21}
      putEntry             | 200 | POST   /api/v1/apps/mine/maps/m/entries | {"key":"a","value":"b","version":0}
      putEntry             | 412 | POST   /api/v1/apps/mine/maps/m/entries | {"key":"a","value":"c","version":0}
      listEntries          | 200 | GET    /api/v1/apps/mine/maps/m/entries?key=a
      removeEntry          | 200 | DELETE /api/v1/apps/mine/maps/m/entries?key=a
      removeEntry          | 409 | DELETE /api/v1/apps/intents/maps/m/entries?key=a
      listLargeFlows       | 200 | GET    /api/v1/traffic
      rollBackApp          | 409 | POST   /api/v1/apps/mine/rollback
      removeApp            | 200 | DELETE /api/v1/apps/mine
      removeApp            | 409 | DELETE /api/v1/apps/forwarding
      testPolicy           | 200 | POST   /api/v1/policy/tests | {"tests":["h1 to h2: denied"]}
      testPolicy           | 400 | POST   /api/v1/policy/tests | {"tests":["h1"]}
      tracePacket          | 200 | GET    /api/v1/trace?from=h1&to=h2&traffic=tcp/80
      addFlowsFromText     | 200 | POST   /api/v1/switches/1/flows/text | {"text":"arp,actions=1"}
      addFlowsFromText     | 400 | POST   /api/v1/switches/1/flows/text | {"text":"arp"}
      removeFlowsFromText  | 200 | DELETE /api/v1/switches/1/flows/text | {"text":"arp"}
      traceInSwitch        | 200 | GET    /api/v1/switches/1/trace?packet=in_port=1,tcp
      tracePacket          | 400 | GET    /api/v1/trace?from=h1
      probeConversation    | 200 | POST   /api/v1/trace?from=h1&to=h2
      listNames            | 200 | GET    /api/v1/names?kind=port
      setName              | 200 | POST   /api/v1/names | {"kind":"switch","target":"1","name":"core"}
      setName              | 409 | POST   /api/v1/names | {"kind":"switch","target":"2","name":"core"}
      declareHosts         | 200 | PUT    /api/v1/names/hosts | [{"name":"web","mac":"00:00:00:00:00:0a","port":"core/1"}]
      followEvents         | 400 | GET    /api/v1/events?types=zzz
      getBackup            | 200 | GET    /api/v1/backup
      restoreBackup        | 200 | POST   /api/v1/restore?dryRun=true | @backup
      exportState          | 200 | GET    /api/v1/export
      importState          | 200 | POST   /api/v1/import | {"format":1,"configuration":{"a":"b"}}
      importState          | 400 | POST   /api/v1/import | {"format":2}
      createToken          | 200 | POST   /api/v1/tokens | {"name":"ann","role":"viewer","validSeconds":60}
      createToken          | 409 | POST   /api/v1/tokens | {"name":"ann","role":"operator"}
      createToken          | 400 | POST   /api/v1/tokens | {"name":"bob","role":"anyone"}
      createLogin          | 200 | POST   /api/v1/logins
      listTokens           | 200 | GET    /api/v1/tokens
      revokeToken          | 200 | DELETE /api/v1/tokens/ann
      revokeToken          | 404 | DELETE /api/v1/tokens/ann
      createSession        | 200 | POST   /api/v1/session | @link
      createSession        | 401 | POST   /api/v1/session
      getSession           | 200 | GET    /api/v1/session
      endSession           | 200 | DELETE /api/v1/session
      getLocal             | 200 | GET    /api/v1/local?challenge=x
      getProof             | 200 | GET    /api/v1/proof?challenge=x&id=@id
      listCertificates     | 200 | GET    /api/v1/certificates
      getAudit             | 200 | GET    /api/v1/audit?limit=500
      getDocs              | 200 | GET    /api/v1/docs
      getOpenApi           | 200 | GET    /api/v1/openapi.json
      """
          .lines()
          .map(Example::parse)
          .toList();

  private TestApi api;
  private JsonNode document;

  /** A request with the expected operation and status. */
  private record Example(
      String id, int status, String method, String path, String body, Map<String, String> headers) {
    static Example parse(String line) {
      String[] parts = line.split("\\|", -1);
      String[] request = parts[2].strip().split(" +", 2);
      return new Example(
          parts[0].strip(),
          Integer.parseInt(parts[1].strip()),
          request[0],
          request[1],
          parts.length > 3 ? parts[3].strip() : "",
          parts.length > 4 ? Map.of("If-Match", parts[4].strip()) : Map.of());
    }

    String pathWithoutQuery() {
      return path.replaceFirst("\\?.*", "");
    }
  }

  @BeforeEach
  void startApi() {
    api = new TestApi();
    document = api.get("/api/v1/openapi.json");
  }

  @AfterEach
  void stopApi() {
    api.close();
  }

  @Test
  void shouldServeEveryApi() throws IOException {
    List<String> declared = apiMethods().map(Method::getName).toList();

    assertThat(declared).contains("listFlows");
    assertThat(document.findValuesAsString("operationId")).containsAll(declared);
  }

  private static Stream<Method> apiMethods() throws IOException {
    return ClassPath.from(FlowApi.class.getClassLoader())
        .getTopLevelClassesRecursive(Json.class.getPackageName())
        .stream()
        .flatMap(each -> Stream.of(each.load().getDeclaredMethods()))
        .filter(method -> method.isAnnotationPresent(Route.class));
  }

  /** Checks that the client's records hold everything that a successful response has. */
  private static void assertThatClientReads(Example example, Answer answer, List<Method> operations)
      throws IOException {
    Method operation =
        operations.stream()
            .filter(each -> example.id.matches(each.getName() + "(OfSwitch)?"))
            .findFirst()
            .orElseThrow();
    if (answer.status() == 200
        && operation.getAnnotation(Route.class).produces().equals(Route.JSON)) {
      JavaType type = Json.MAPPER.constructType(operation.getGenericReturnType());
      JsonNode json =
          type.hasRawClass(List.class) ? answer.body().iterator().next() : answer.body();
      Object typed =
          Json.MAPPER.treeToValue(
              json, type.hasRawClass(Tagged.class) ? type.containedType(0) : type);
      assertThat(Json.read(Json.write(typed), JsonNode.class))
          .as(example.toString())
          .isEqualTo(json);
    }
  }

  @Test
  void shouldBeAValidOpenApiDocument() {
    SwaggerParseResult result = new OpenAPIV3Parser().readContents(document.toString(), null, null);

    assertThat(result.getMessages()).isEmpty();
    assertThat(result.getOpenAPI().getOpenapi()).isEqualTo("3.1.0");
    assertThat(result.getOpenAPI().getPaths()).hasSize(document.path("paths").size());
  }

  @Test
  void shouldHaveValidSchemasWithValidExamples() {
    Schema meta =
        REGISTRY.getSchema(SchemaLocation.of(SpecificationVersion.DRAFT_2020_12.getDialectId()));
    int examples = 0;
    for (Map.Entry<String, JsonNode> named : document.at("/components/schemas").properties()) {
      assertThat(meta.validate(named.getValue())).as(named.getKey()).isEmpty();
      for (JsonNode example : named.getValue().path("examples")) {
        assertThat(strict(named.getValue()).validate(example)).as(named.getKey()).isEmpty();
        examples++;
      }
    }
    assertThat(examples).isGreaterThan(5);
  }

  @Tag("slow")
  @Test
  void shouldAnswerAsTheDocumentAndTheClientExpect() throws IOException {
    List<Method> operations = apiMethods().toList();
    DatapathId third = new DatapathId(3);
    api.submit(new NetworkCommand.AssignSwitch(third, PartitionId.data(1)));
    api.submit(TestNetwork.connectCommand(third, 1));
    api.submit(new NetworkCommand.DisconnectSwitch(third));
    api.submit(TestNetwork.drainCommand("r1"));
    api.raiseAlarm();
    api.confirmAll();
    await().until(() -> api.get("/api/v1/seer").path("replicas").size() == 1);

    List<String> wrong = new ArrayList<>();
    for (Example example : EXAMPLES) {
      Answer answer = send(example);
      String problem = problem(example, answer);
      assertThatClientReads(example, answer, operations);
      if (!problem.isEmpty()) {
        wrong.add(example + "\n  " + problem + "\n  " + answer);
      }
    }
    assertThat(wrong).isEmpty();
  }

  /** Sends an example; {@code @NAME} as the body stands for the jar of an app, or a backup. */
  private Answer send(Example example) {
    if (!example.body.startsWith("@")) {
      String id = Tokens.idOf(Tokens.hash(api.authorization().replace("Bearer ", "")));
      return api.send(
          example.method, example.path.replace("@id", id), example.body, example.headers);
    } else if (example.body.equals("@link")) {
      String link = api.send("POST", "/api/v1/logins", "").body().path("url").asString();
      return api.send(
          example.method,
          example.path,
          "",
          Map.of("Authorization", link.replaceFirst(".*=", "Bearer ")));
    } else if (example.body.equals("@backup")) {
      DesiredState state = api.view.desired(api.view.dataPartitions()).orElseThrow();
      state.configuration().clear();
      byte[] file = new BackupFile(Instant.EPOCH, state, List.of()).toBytes();
      return api.send(example.method, example.path, file, "application/octet-stream");
    }
    String settings = "context.configure(new Settings(10, \"gentle\"), settings -> {});";
    byte[] jar = AppJars.app(example.body.substring(1), "1.0", settings);
    Answer answer = api.send(example.method, example.path, jar, "application/java-archive");
    if (answer.status() == 200) {
      await()
          .until(() -> api.send("GET", example.path + "/mine/settings", "").body().has("priority"));
    }
    return answer;
  }

  /** Tested elsewhere, because the stream never ends. */
  private static final String STREAM = "followEvents";

  @Test
  void shouldHaveAnExampleOfEveryOperation() {
    Set<String> described = new TreeSet<>();
    operations().forEach(operation -> described.add(operation.path("operationId").asString()));
    assertThat(described.remove(STREAM)).isTrue();
    assertThat(described.remove("followCounters")).isTrue();

    assertThat(
            EXAMPLES.stream()
                .filter(example -> example.status == 200 || REFUSED_ALONE.contains(example.id))
                .map(Example::id)
                .collect(Collectors.toSet()))
        .isEqualTo(described);
  }

  @Test
  void shouldRefuseQueryParametersThatTheDocumentDoesNotHave() {
    Set<String> seen = new HashSet<>();
    for (Example example : EXAMPLES) {
      if (seen.add(example.id)) {
        String path = example.pathWithoutQuery() + "?zzz=1";
        String body = example.body.startsWith("@") ? "" : example.body;
        Answer answer = api.send(example.method, path, body);
        Example wrong = new Example(example.id, 400, example.method, path, example.body, Map.of());
        assertThat(problem(wrong, answer)).as(wrong + ": " + answer).isEmpty();
        assertThat(answer.body().path("errors").findValuesAsString("field")).contains("zzz");
      }
    }
  }

  @Test
  void shouldServeAPageThatAsksNobodyElse() {
    Answer page = api.send("GET", "/api/v1/docs", "");

    assertThat(page.type()).startsWith("text/html");
    assertThat(page.body().asString()).contains("/api/v1/openapi.json").doesNotContain("://");
  }

  private List<JsonNode> operations() {
    List<JsonNode> operations = new ArrayList<>();
    document.path("paths").forEach(methods -> methods.forEach(operations::add));
    return operations;
  }

  /** Returns how a response differs from the document; empty if it does not. */
  private String problem(Example example, Answer answer) {
    JsonNode operation = operation(example);
    if (!operation.path("operationId").asString().equals(example.id)) {
      return "is not of this operation but of " + operation.path("operationId");
    }
    if (answer.status() != example.status) {
      return "has another status";
    }
    JsonNode response = operation.path("responses").path(Integer.toString(answer.status()));
    if (response.has("$ref")) {
      response = document.at(response.path("$ref").asString().substring(1));
    }
    String type = answer.type().replaceFirst(";.*", "");
    JsonNode content = response.path("content").path(type);
    if (content.isMissingNode()) {
      return "answers " + type + ", which the document does not say";
    }
    if (response.path("headers").has("ETag") != answer.etag().isPresent()) {
      return "has an ETag, or lacks one, against the document";
    }
    return strict(content.path("schema")).validate(answer.body()).stream()
        .map(Object::toString)
        .collect(Collectors.joining("\n  "));
  }

  private JsonNode operation(Example example) {
    for (Map.Entry<String, JsonNode> path : document.path("paths").properties()) {
      String pattern = path.getKey().replace(".", "\\.").replaceAll("\\{[^}]+}", "[^/]+");
      JsonNode operation = path.getValue().path(example.method.toLowerCase(Locale.ROOT));
      if (example.pathWithoutQuery().matches(pattern) && !operation.isMissingNode()) {
        return operation;
      }
    }
    throw new AssertionError("the document does not have " + example);
  }

  /** Returns the schema with additional fields forbidden. */
  private Schema strict(JsonNode schema) {
    ObjectNode root = (ObjectNode) schema.deepCopy();
    root.set("components", document.path("components").deepCopy());
    close(root);
    return REGISTRY.getSchema(root);
  }

  private static void close(JsonNode node) {
    if (node.path("properties").isObject() && !node.has("additionalProperties")) {
      ((ObjectNode) node).put("additionalProperties", false);
    }
    node.forEach(OpenApiTest::close);
  }
}
