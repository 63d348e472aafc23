package io.muster.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterConfig;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigNamesTest {
    private static MusterConfig.Problem only(MusterConfig.Reading reading) {
        assertEquals(1, reading.errors().size(), reading.errors().toString());
        return reading.errors().get(0);
    }

    private static MusterConfig.Reading read(String... pairs) {
        Map<String, String> values = new TreeMap<>();
        for (int i = 0; i < pairs.length; i += 2) {
            values.put(pairs[i], pairs[i + 1]);
        }
        return MusterConfig.read(values::get, values.keySet());
    }

    @ParameterizedTest
    @CsvSource({
        "muster.node.prot, muster.node.port",
        "muster.electiontimeout, muster.election-timeout",
        "muster.cluster-name, muster.cluster.name",
        "muster.data.directory, muster.data.dir"
    })
    void theErrorForAnUnknownKeySuggestsTheMostSimilarKnownKey(String wrong, String right) {
        MusterConfig.Problem problem = only(read(wrong, "x"));
        assertEquals("MUSTER-1501", problem.code());
        assertEquals(wrong, problem.key());
        assertTrue(problem.text().contains("did you mean " + right + "?"), problem.text());
    }

    /** Without its peers each node would be a cluster of its own. */
    @ParameterizedTest
    @CsvSource({"MUSTER_PEER, MUSTER_PEERS", "MUSTER_ELECTON_TIMEOUT, MUSTER_ELECTION_TIMEOUT"})
    void aMisspelledEnvironmentVariableIsReportedAndUnrelatedOnesAreNot(String wrong, String right) {
        MusterConfig.Problem problem = only(read(
                wrong,
                "x",
                "MUSTER_PORT_9993_TCP_ADDR",
                "10.0.0.1",
                "MUSTER_NODE_0_PORT",
                "tcp://10.0.0.1:9993",
                "MUSTER_MODE",
                "fast"));
        assertEquals("MUSTER-1501", problem.code());
        assertTrue(problem.text().contains("did you mean " + right + "?"), problem.text());
        assertEquals(List.of(), read("MUSTER_PORT", "tcp://10.0.0.1:9993").errors());
    }

    @ParameterizedTest
    @CsvSource({
        "muster.version",
        "MUSTER_VERSION",
        "muster.bom.version",
        "muster-cdi.version",
        "muster.groupId",
        "muster.test.time-factor",
        "muster.home"
    })
    void aPropertyOfTheBuildIsNoKey(String name) {
        MusterConfig.Reading reading = read(name, "1.0");
        assertEquals(List.of(), reading.errors());
        assertEquals(read().warnings(), reading.warnings());
    }

    @ParameterizedTest
    @CsvSource({"muster.versions", "muster.version.peers", "muster.tls.version", "muster.node.home", "muster.data.home"
    })
    void aNameThatOnlyResemblesAPropertyOfTheBuildIsRefused(String name) {
        assertEquals("MUSTER-1501", only(read(name, "x")).code());
    }

    @Test
    void unknownKeyIsAWarningInsteadOfAnErrorInWarnMode() {
        MusterConfig.Reading reading = read("muster.config.unknown", "warn", "muster.snapshot.entires", "5");
        assertTrue(reading.config().isPresent());
        assertEquals("muster.snapshot.entires", reading.warnings().get(0).key());
    }

    @Test
    void keysOutsideTheMusterPrefixAreIgnored() {
        assertTrue(read("MUSTER_SERVICE_HOST", "10.0.0.1", "server.port", "80", "mustering", "x")
                .config()
                .isPresent());
    }

    @ParameterizedTest
    @CsvSource({
        "MUSTER_SECRET, MUSTER_AUTH_SECRET",
        "MUSTER_SECERT, MUSTER_AUTH_SECRET",
        "MUSTER_AUTHSECRET, MUSTER_AUTH_SECRET",
        "MUSTR_AUTH_SECRET, MUSTER_AUTH_SECRET",
        "MUSTER_CLUSTER_SECRET, MUSTER_AUTH_SECRET",
        "MUSTER_SECRET_FILE, MUSTER_AUTH_SECRET_FILE",
        "MUSTER_SSL_KEYSTORE, MUSTER_TLS_KEYSTORE",
        "MUSTER_CERT_PATH, MUSTER_TLS_CERTIFICATE",
        "muster.secret, muster.auth.secret"
    })
    void aMisspelledSecurityKeyIsAnErrorIfTheNodeWouldThenRunWithoutTls(String wrong, String right) {
        String secret = "0123456789abcdef".repeat(2);
        MusterConfig.Problem problem = only(read(wrong, secret, "muster.config.unknown", "warn"));
        assertTrue(
                problem.text().contains("did you mean " + right + "? This node would run without TLS"), problem.text());
        assertTrue(read(wrong, secret, "muster.config.unknown", "warn", "muster.tls.mode", "off")
                .errors()
                .isEmpty());
        assertTrue(read(wrong, "x", "muster.config.unknown", "warn", "muster.auth.secret", secret)
                .errors()
                .isEmpty());
    }

    @Test
    void unrelatedEnvironmentVariablesEndingInSecretCauseNoError() {
        assertTrue(read(
                        "MUSTER_DB_SECRET",
                        "x",
                        "AUTH_SECRET",
                        "x",
                        "CLUSTER_AUTH_SECRET",
                        "x",
                        "MASTER_SECRET",
                        "x",
                        "_",
                        "x")
                .errors()
                .isEmpty());
    }
}
