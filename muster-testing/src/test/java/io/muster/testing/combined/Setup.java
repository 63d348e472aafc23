package io.muster.testing.combined;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** The machines and the configuration of one run. The founders come first, then temporary members, then clients. */
final class Setup {
    int rounds = 1;
    int founders = 3;
    int temporaries;
    int clients;
    /** Whether n1 is a witness. */
    boolean witness;

    boolean releases = true;
    /** Whether the state reports itself as large, so that the replicas take turns for their snapshots. */
    boolean large;

    boolean subscribers;
    /** Whether each node also runs the {@link SecondGroup}. */
    boolean secondGroup;
    /** Whether the members retain their history, and are asked for {@link Rewinds}. */
    boolean rewinds;
    /** How long a digest holds the applier. */
    long digestMillis;
    /** The bytes that each saved state has beyond its content. */
    int padding;
    /** How long a status must ask for something until the operator does it. */
    long patience = 1_500;

    final Map<String, String> keys = new TreeMap<>(Map.of("muster.health.stuck-after", "4s"));

    static Setup draw(Dice dice) {
        Setup setup = new Setup();
        setup.rounds = dice.oneIn(4) ? 2 : 1;
        setup.founders = dice.oneIn(20) ? 1 : dice.oneIn(8) ? 5 : 3;
        setup.witness = setup.founders > 1 && dice.oneIn(setup.founders == 5 ? 2 : 6);
        setup.temporaries = setup.founders > 1 && dice.oneIn(4) ? dice.between(1, 2) : 0;
        setup.clients = dice.oneIn(2) ? 0 : dice.oneIn(4) ? 2 : 1;
        setup.releases = !dice.oneIn(5);
        setup.large = dice.oneIn(3);
        setup.subscribers = dice.oneIn(3);
        setup.padding = dice.oneIn(12) ? 90_000 : dice.oneIn(4) ? 10_000 : 0;
        setup.patience = dice.oneIn(8) ? 9_000 : 1_500;
        if (setup.large || dice.oneIn(2)) {
            setup.keys.put("muster.snapshot.entries", "" + dice.between(5, 50));
            setup.keys.put("muster.compaction.retain-entries", "" + dice.between(0, 10));
        }
        if (dice.oneIn(2)) {
            setup.keys.put("muster.shutdown.await-quorum", "3s");
        }
        if (dice.oneIn(6)) {
            // Sessions then expire during the longer faults.
            setup.keys.put("muster.session.timeout", "4s");
        }
        if (dice.oneIn(4)) {
            setup.keys.put("muster.health.stuck-after", "7s");
        }
        setup.secondGroup = dice.oneIn(8);
        setup.digestMillis = dice.oneIn(16) ? 150 : 0;
        setup.rewinds = dice.oneIn(4);
        if (setup.rewinds) {
            setup.keys.put("muster.history.retention", dice.oneIn(4) ? "8s" : "1h");
        }
        return setup;
    }

    /** Returns the time limit of a write. */
    long limit() {
        return 1_000 * Long.parseLong(keys.get("muster.health.stuck-after").replace("s", ""));
    }

    private static List<String> ids(int skipped, int count) {
        return IntStream.rangeClosed(skipped + 1, skipped + count)
                .mapToObj(number -> "n" + number)
                .toList();
    }

    List<String> all() {
        return ids(0, founders + temporaries + clients);
    }

    List<String> founderIds() {
        return ids(0, founders);
    }

    List<String> temporaryIds() {
        return ids(founders, temporaries);
    }

    /** Returns the founders and the temporary members. */
    List<String> memberIds() {
        return ids(0, founders + temporaries);
    }

    List<String> clientIds() {
        return ids(founders + temporaries, clients);
    }

    static int indexOf(String id) {
        return id.charAt(1) - '1';
    }

    boolean isWitness(String id) {
        return witness && indexOf(id) == 0;
    }

    boolean isClient(String id) {
        return indexOf(id) >= founders + temporaries;
    }

    boolean isTemporary(String id) {
        return indexOf(id) >= founders && !isClient(id);
    }

    /** Returns whether a machine is a member that keeps the state. */
    boolean isHolder(String id) {
        return !isClient(id) && !isWitness(id);
    }

    Map<String, String> keysOf(String id) {
        Map<String, String> all = new TreeMap<>(keys);
        all.put("muster.release", releases ? "auto" : "off");
        all.put("muster.election-timeout", "1s");
        all.put("muster.heartbeat-interval", "250ms");
        // These limits make the largest state take several round trips.
        all.put("muster.limits.command-size", "8KiB");
        all.put("muster.limits.inflight-bytes", "64KiB");
        all.put("muster.log.segment-size", padding > 10_000 ? "256KiB" : "64KiB");
        all.put("muster.role", isClient(id) ? "client" : isWitness(id) ? "witness" : "voter");
        if (temporaries > 0 && !isClient(id)) {
            all.put("muster.members.permanent", String.join(",", founderIds()));
        }
        return all;
    }

    @Override
    public String toString() {
        return "founders " + founderIds() + (witness ? " with witness n1" : "") + ", temporary " + temporaryIds()
                + ", clients " + clientIds() + (releases ? "" : ", no releases") + (large ? ", large state" : "")
                + (secondGroup ? ", second group" : "") + ", digest " + digestMillis + " ms, padding " + padding + ", "
                + keys.toString().replace("muster.", "");
    }
}
