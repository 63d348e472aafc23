package io.muster.testing.load;

import io.muster.testing.checker.ClientOracle;
import io.muster.testing.checker.Goal;
import io.muster.testing.linear.History;
import io.muster.testing.linear.Recorder;
import io.muster.testing.sim.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** The set of simulated clients of one simulation. */
public final class Workload {
    private static final long LOOK_BACK = 10_000_000;
    /** Duration of the load between two idle periods, in microseconds. */
    private static final long BUSY_MICROS = 1_500_000;

    private final SimWorld world;
    private final List<ClientOracle> oracles;
    private final Recorder recorder;
    private final List<SimClient> clients = new ArrayList<>();
    /**
     * For each Raft group, a map from simulated time to the highest log index acknowledged to a client by then. Used to
     * check that bounded-staleness reads are fresh enough. Times older than any staleness bound are removed.
     */
    private final List<TreeMap<Long, Long>> levels = new ArrayList<>();

    private final Mix mix;
    private long lastSerial;
    private boolean active = true;
    private boolean pauses = true;
    private boolean suspended;

    /**
     * The parameters of a workload.
     *
     * @param clients the number of simulated clients
     * @param keys the number of distinct keys
     * @param readPercent the percentage of calls that are reads
     * @param padding the maximum number of padding bytes in a command
     * @param pauseMicros mean pause between two requests of one client
     * @param allLevels whether reads use all consistency levels; otherwise they are all LINEARIZABLE, and no lease is
     *     used
     * @param idleMicros length of the periodic idle phases that let groups quiesce, or 0 for none
     */
    public record Mix(
            int clients, int keys, int readPercent, int padding, long pauseMicros, boolean allLevels, long idleMicros) {
        /** Returns random workload parameters, such as the numbers of clients and keys and the percentage of reads. */
        static Mix draw(SplittableRandom random) {
            return new Mix(
                    1 + random.nextInt(8),
                    1 << random.nextInt(5),
                    random.nextInt(70),
                    random.nextInt(3) == 0 ? 2_000 : 40,
                    4_000L << random.nextInt(8),
                    random.nextInt(3) > 0,
                    random.nextBoolean() ? 0 : 2_000_000 + random.nextLong(6_000_000));
        }

        Mix atMost(int most) {
            return new Mix(Math.min(most, clients), keys, readPercent, padding, pauseMicros, allLevels, idleMicros);
        }

        ReadLevel drawLevel(SplittableRandom random) {
            return allLevels ? ReadLevel.draw(random) : ReadLevel.NONE;
        }
    }

    /**
     * Starts a random number of simulated clients, but at most {@code most}. The limit does not affect the random
     * parameters of the clients that do start, so a failure can be rerun with fewer clients. {@code oracles} has one
     * checker of client results per Raft group.
     */
    public Workload(SimWorld world, List<ClientOracle> oracles, int most) {
        this(world, oracles, Mix.draw(world.random()).atMost(most));
    }

    /** Starts clients with the given parameters. {@code oracles} has one checker of client results per Raft group. */
    public Workload(SimWorld world, List<ClientOracle> oracles, Mix mix) {
        this.world = world;
        this.oracles = oracles;
        this.recorder = new Recorder(world.scheduler()::now);
        this.mix = mix;
        oracles.forEach(_ -> levels.add(new TreeMap<>()));
        for (int i = 0; i < mix.clients; i++) {
            clients.add(new SimClient(this, world, i + 1, i % oracles.size(), false));
        }
    }

    /** Makes the simulated clients stop sending new requests. Requests in progress run to completion. */
    public void stop() {
        active = false;
    }

    /** Makes the simulated clients stop sending new requests until {@link #steady} is called. */
    public void suspend() {
        suspended = true;
    }

    /**
     * Makes the simulated clients send requests continuously from now on. This ends any suspension and turns off their
     * periodic idle phases.
     */
    public void steady() {
        pauses = false;
        suspended = false;
    }

    /**
     * Returns how many microseconds the simulated clients must wait before their next call, or 0 if they may call now.
     * They wait while the load is suspended, and during the periodic pauses that let the Raft groups become idle.
     */
    long idle(long now) {
        if (suspended) {
            return BUSY_MICROS;
        }
        long at = now % (BUSY_MICROS + mix.idleMicros);
        return pauses && at >= BUSY_MICROS ? BUSY_MICROS + mix.idleMicros - at : 0;
    }

    /** Returns whether no simulated client has a request in progress. */
    public boolean idle() {
        return clients.stream().noneMatch(SimClient::busy);
    }

    /**
     * Starts one more simulated client per Raft group, to test that the group is available. Each client makes one write
     * and then one linearizable read.
     *
     * @return a condition for each group, which holds once both calls have succeeded
     */
    public List<Goal> probe() {
        List<Goal> goals = new ArrayList<>();
        for (int group = 0; group < oracles.size(); group++) {
            SimClient probe = new SimClient(this, world, clients.size() + 1, group, true);
            clients.add(probe);
            goals.add(probe.served());
        }
        return goals;
    }

    /** Returns the history of all calls so far as key-value operations, with times in simulated microseconds. */
    public History history() {
        return recorder.history();
    }

    /** Returns the number of simulated clients. */
    public int clients() {
        return mix.clients;
    }

    /**
     * Records the highest log index of a Raft group that has been acknowledged to a client by the simulated time {@code
     * now}. Bounded-staleness reads are later checked against these records.
     */
    void acknowledged(int group, long now) {
        TreeMap<Long, Long> level = levels.get(group);
        level.put(now, oracle(group).demanded());
        Long old = level.floorKey(now - LOOK_BACK);
        if (old != null) {
            // Keep the newest expired entry, which covers all earlier writes.
            level.headMap(old, false).clear();
        }
    }

    /**
     * Returns the highest log index of a Raft group that was acknowledged to a client before the given simulated time,
     * or 0 if there is none.
     */
    long acknowledgedBefore(int group, long time) {
        Map.Entry<Long, Long> last = levels.get(group).lowerEntry(time);
        return last == null ? 0 : last.getValue();
    }

    boolean active() {
        return active;
    }

    ClientOracle oracle(int group) {
        return oracles.get(group);
    }

    Recorder recorder() {
        return recorder;
    }

    Mix mix() {
        return mix;
    }

    @Override
    public String toString() {
        return mix.toString();
    }

    long nextSerial() {
        return ++lastSerial;
    }
}
