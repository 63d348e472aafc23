package io.muster.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ConfigKeys;
import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.Journal;
import io.muster.node.fixture.LogLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Configuration as people type it is read as its clean form, or reported. */
@Tag("slow")
class ConfigSpellingTest {
    private static final Map<String, String> SAMPLES =
            Map.of("muster.auth.jwt.claims", "a=b", "muster.discovery.multicast", "239.255.77.77");
    private static final String PEERS = "muster.peers";
    private static final String DIRECTORY = "muster.data.dir";
    private static final String THREE = "n1=h1:9993,n2=h2:9993,n3=h3:9993";

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"\"%s\"", "'%s'", "%s # why", "\"%s\"  # \"why\""})
    void quotesAndCommentsAreStrippedFromTheValueOfEveryKey(String form) {
        for (ConfigKeys.Key key : ConfigKeys.all()) {
            String value = key.unset().computed() ? sample(key) : key.unset().production();
            assertEquals(readWithCompanions(key, value), readWithCompanions(key, form.formatted(value)), key.name());
        }
    }

    /** Reads a key together with those that it needs. */
    private static MusterConfig readWithCompanions(ConfigKeys.Key key, String value) {
        Map<String, String> keys = switch (key.name()) {
            case "muster.auth.secondary-secret" -> Map.of("muster.auth.secret", sample(key));
            case "muster.tls.certificate", "muster.tls.key", "muster.tls.ca", "muster.tls.password" ->
                Map.of("muster.tls.certificate", "c", "muster.tls.key", "k", "muster.tls.ca", "a");
            case "muster.backup.cron" -> Map.of("muster.backup.directory", "b");
            case "muster.discovery.srv", "muster.discovery.srv-server" ->
                Map.of("muster.discovery.srv", "s", "muster.node.id", "n1");
            case "muster.discovery.multicast", "muster.discovery.multicast-interface" ->
                Map.of("muster.discovery.multicast", "239.255.77.77", "muster.node.id", "n1");
            case String name
            when name.startsWith("muster.auth.jwt.") ->
                Map.of("muster.auth.jwt.token-file", "t", "muster.auth.jwt.keys-file", "k");
            default -> Map.<String, String>of();
        };
        return keys.isEmpty()
                ? read(key.name(), value).orThrow()
                : MusterConfig.read(name -> name.equals(key.name()) ? value : keys.get(name), keys.keySet())
                        .orThrow();
    }

    private static String sample(ConfigKeys.Key key) {
        if (SAMPLES.containsKey(key.name())) {
            return SAMPLES.get(key.name());
        }
        return switch (key.type()) {
            case PEERS -> THREE;
            case ADDRESS -> "h1:1";
            case INTEGER -> "1";
            case DURATION -> "7s";
            case SIZE -> "32MiB";
            case CHOICE -> key.choices().getFirst();
            default -> key.secret() ? "s".repeat(32) : "n1";
        };
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            muster.peers | [n1=h1:9993, n2=h2:9993] | n1=h1:9993,n2=h2:9993
            muster.peers | ["n1=h1:9993", "n2=h2:9993"] | n1=h1:9993,n2=h2:9993
            muster.peers | "n1=h1:9993","n2=h2:9993" | n1=h1:9993,n2=h2:9993
            muster.peers | {n1: h1:9993, n2: 10.0.0.2} | n1=h1:9993,n2=10.0.0.2:9993
            muster.peers | n1 = h1:9993 n2 = h2:9993 | n1=h1:9993,n2=h2:9993
            muster.peers | n1=h1;n2=tcp://h2:9993/ | n1=h1:9993,n2=h2:9993
            muster.peers | n1@h1:9993,tcp://n2@h2 | n1=h1:9993,n2=h2:9993
            muster.peers | tcp://h1:1 tcp://h2:1 | h1:1,h2:1
            muster.peers | [::1],[::2] | [::1]:9993,[::2]:9993
            muster.peers | [[::1]:1, [::2]:1] | [::1]:1,[::2]:1
            muster.node.advertise | tcp://h1 | h1:9993
            muster.node.labels | [zone=a gpu; ssd,] | zone=a,gpu,ssd
            muster.groups.retired | [a b;c,] | a,b,c
            muster.log.segment-size | 128MB | 128MiB
            muster.log.segment-size | 128Mi | 128MiB
            muster.limits.queue | 20_000 | 20000
            muster.election-timeout | 4sec | 4s
            muster.session.timeout | 20 minutes | 20m
            muster.autopilot.repair | off | false
            muster.autopilot.repair | 0 | false
            muster.autopilot.repair | Yes | true
            muster.session.http | false | off
            muster.tls.mode | false | off
            muster.preset | dev | development
            muster.preset | test | testing
            muster.preset | PROD | production
            muster.autopilot.dead-after | never | off
            muster.autopilot.dead-after | false | off
            muster.disk.low-watermark | off | 0%
            muster.bootstrap.join | false | auto
            muster.data.dir | file:///var/my%20data | /var/my data
            muster.data.dir | file:data | data
            """)
    void alternativeSpellingsOfAValueYieldTheSameConfiguration(String key, String typed, String clean) {
        assertEquals(read(key, clean).orThrow(), read(key, typed).orThrow());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[0]>n1=h1:9993 [1]>n2=h2:9993 [2]>n3=h3:9993",
                ".0>n1=h1:9993 .1>n2=h2:9993 .2>n3=h3:9993",
                ".n1>h1:9993 .n2>h2:9993 .n3>h3",
                "[0].n1>h1 [1].n2>h2 [2].n3>h3",
                ".n1.host>h1 .n1.port>9993 .n2.host>h2 .n3.address>h3:9993",
                ".0.id>n1 .0.host>h1 .0.port>9993 .1.id>n2 .1.host>h2 .2.id>n3 .2.address>h3:9993"
            })
    void peersWrittenAsAYamlListOrMapEqualTheOneLineForm(String flattened) {
        String[] pairs = (PEERS + flattened.replace(" ", " " + PEERS)).split("[ >]", -1);
        assertEquals(read(PEERS, THREE), read(pairs));
    }

    @Test
    void aCommaSeparatedListOverridesIndexedPropertiesAndCausesAWarning() {
        MusterConfig.Reading reading = read(PEERS, THREE, PEERS + "[0]", "n1=other");
        assertEquals(read(PEERS, THREE).orThrow(), reading.orThrow());
        assertSays(reading.warnings(), "overrides");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            muster.election-timeout | 3000 | has no unit
            muster.data.dir | $HOME/x | not expanded
            muster.data.dir | /data/${POD} | not expanded
            muster.discovery.file | %APPDATA%/x | not expanded
            muster.peers | n1 h1:9993, n2 h2:9993 | is not a peer
            muster.peers | h1 9993 | is not a peer
            muster.peers | '' | cluster of one
            muster.peers | [] | cluster of one
            muster.discovery.dns | '' | cluster of one
            MUSTER_PEERS | '' | cluster of one
            %prod.muster.peer | h1 | did you mean muster.peers?
            Muster.peers | h1 | did you mean muster.peers?
            muster_peers | h1 | did you mean muster.peers?
            MUSTER_CLUSTER_PEERS | h1 | did you mean MUSTER_PEERS?
            MUSTER_PEER_LIST | tcp://h1 | did you mean MUSTER_PEERS?
            MUSTER_MEMBERS | h1 | did you mean MUSTER_PEERS?
            MUSTER_DATA_DIRECTORY | /x | did you mean MUSTER_DATA_DIR?
            """)
    void anUnparsableValueIsAnError(String key, String value, String words) {
        assertSays(read(key, value).errors(), words);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\ufeff", "\u00ef\u00bb\u00bf"})
    void aKeyPrecededByAByteOrderMarkIsNotSilentlyIgnored(String mark) {
        assertEquals(read(PEERS, THREE), read(mark + PEERS, THREE));
        assertSays(read(mark + DIRECTORY, "/x").errors(), "byte order mark");
    }

    @Test
    void unrelatedVariablesSuchAsThoseOfKubernetesAreNotReportedAsUnknownKeys() {
        assertEquals(
                read(PEERS, THREE),
                read(
                        PEERS,
                        THREE,
                        "MUSTER_CLUSTER_PEERS",
                        THREE,
                        "%dev.muster.peers",
                        "n1=localhost",
                        "_DEV_MUSTER_PEERS",
                        "n1=localhost",
                        "master.peers",
                        "x",
                        "MUSTER_PEERS_SERVICE_HOST",
                        "10.0.0.1",
                        "MUSTER_PEERS_SERVICE_PORT_RAFT",
                        "1",
                        "MUSTER_PEERS_PORT",
                        "tcp://10.0.0.1:1",
                        "MUSTER_PEERS_PORT_1_TCP_ADDR",
                        "10.0.0.1"));
    }

    @Test
    void emptyPeerListIsAcceptedInDevelopmentOrWhenOneVoterIsExpected() {
        assertEquals(List.of(), read(PEERS, "", "muster.bootstrap.expect", "1").errors());
        MusterConfig.Reading development = read(PEERS, "", "muster.preset", "dev");
        assertEquals(List.of(), development.errors());
        assertSays(development.warnings(), "cluster of one");
    }

    @Test
    void aLeadingTildeInTheDataDirectoryPathExpandsToTheHomeDirectory() {
        assertEquals(
                Path.of(System.getProperty("user.home"), "muster"),
                read(DIRECTORY, "~/muster").orThrow().storage().dataDirectory());
    }

    @ParameterizedTest
    @ValueSource(strings = {"data # of n1", "$HOME"})
    void aHashOrDollarSignInThePathOfAnExistingDataDirectoryCausesOnlyAWarning(String name) {
        Path literal = directory.resolve(name);
        single().dataDirectory(literal).start().close();
        MusterConfig.Reading reading = read(DIRECTORY, literal.toString());
        assertEquals(literal, reading.orThrow().storage().dataDirectory());
        assertSays(reading.warnings(), "taken literally");
    }

    @Test
    void nodesThatKeepTheQuotesInTheClusterNameWorkWithNodesThatStripThem() {
        try (Cluster cluster = Cluster.of(directory, 3).with("muster.cluster.name", "\"orders\" # ours")) {
            cluster.initialVoters(2).startFirst(2);
            cluster.leader().write("a");
            cluster.stop(0);
            assertEquals("\"orders\" # ours", cluster.config(0).node().clusterName());
            assertEquals("orders", cluster.config(2).node().clusterName());
            cluster.start(0);
            cluster.start(2);
            cluster.leader().write("b");
            assertEquals(List.of("a", "b"), cluster.get(0).read());
        }
    }

    @Test
    void aNodeTakesItsDefaultPortFromThePeerListOnlyIfItsListedAddressIsLoopback() {
        MusterConfig.Reading loopback = read(PEERS, "n1=localhost:7001");
        assertEquals(7001, loopback.orThrow().node().port());
        assertEquals(List.of(), loopback.warnings());
        MusterConfig.Reading remote = read(PEERS, "n1=h1:7001");
        assertEquals(9993, remote.orThrow().node().port());
        assertSays(remote.warnings(), "muster.node.port=7001");
        assertSays(read(PEERS, "n1=127.0.0.1:7001", "muster.node.port", "7002").warnings(), "binds port 7002");
    }

    @Test
    void aProductionNodeWarnsWhenItBootstrapsAlone() throws IOException {
        try (LogLines log = new LogLines()) {
            single().dataDirectory(directory).start().close();
            single().dataDirectory(directory).start().close();
            single().preset(Preset.TESTING)
                    .dataDirectory(Files.createTempDirectory(directory, "t"))
                    .start()
                    .close();
            assertEquals(1, log.with("cluster of one").size());
        }
    }

    @Test
    void anEmptyNodeThatListsARunningClusterJoinsIt() {
        try (Cluster cluster = Cluster.of(directory, 2).initialVoters(1)) {
            cluster.start(0);
            cluster.leader();
            cluster.stop(0);
            String peers = "n1=" + cluster.address(0) + ",n2=" + cluster.address(1);
            Cluster.Member added = cluster.initialVoters(2).with(PEERS, peers).start(1);
            cluster.start(0);
            cluster.awaitVoters(2);
            added.write("a");
            assertEquals(List.of("a"), cluster.get(0).read());
        }
    }

    private static MusterNode.Builder single() {
        return MusterNode.builder()
                .nodeId("n1")
                .host("127.0.0.1")
                .port(0)
                .property("muster.log.segment-size", "1MiB")
                .property("muster.limits.command-size", "64KiB")
                .handler("default", new Journal());
    }

    private static void assertSays(List<MusterConfig.Problem> problems, String words) {
        assertTrue(problems.stream().anyMatch(problem -> problem.text().contains(words)), problems.toString());
    }

    private static MusterConfig.Reading read(String... pairs) {
        Map<String, String> values = new TreeMap<>(Map.of("muster.node.id", "n1"));
        for (int i = 0; i < pairs.length; i += 2) {
            values.put(pairs[i], pairs[i + 1]);
        }
        return MusterConfig.read(values::get, values.keySet());
    }
}
