package io.muster.service.internal.builds;

import io.muster.Host;
import io.muster.MusterNode;
import io.muster.codes.ServiceCodes;
import io.muster.question.Body;
import io.muster.question.Question;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Members;
import io.muster.service.internal.ServiceCodecs;
import io.muster.service.internal.Waits;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Counts, logs and lists the work that is assigned to this node but that its build cannot run, and finds the members
 * that can run it. A worker repeats its report for as long as the work waits. This class is thread-safe.
 */
public final class WaitingWork {

    private static final Question<Needs, byte[]> ABLE =
            new Question<>("muster.builds.able", ServiceCodecs.body(Needs.class), Body.BYTES);
    private static final Duration ASK = Duration.ofMillis(500);
    private static final Duration FORGOTTEN_AFTER = Duration.ofSeconds(4);

    /**
     * How long work waits before it may move to another member. The delay is for programs without CDI, which register
     * their code after their node has started.
     */
    private static final Duration MOVED_AFTER = Duration.ofSeconds(5);

    private static final Duration REPORTED_AFTER = Duration.ofSeconds(15);
    private static final Duration LOG_EVERY = Duration.ofMinutes(5);
    private static final int WORK_MAX = 100_000;
    private static final int NEEDS_MAX = 100;
    private static final int LISTED_MAX = 100;

    private final Builds builds = new Builds();
    private final Map<String, Work> waiting = new LinkedHashMap<>();
    private volatile Map<Definition, Survey> surveys = Map.of();
    private volatile @Nullable Started started;
    private long nextLog;

    private record Started(MusterNode node, Driver driver) {}

    private record Work(String name, String place, Definition need, String lacking, long since, long expires) {}

    /** The members that satisfy a requirement, and whether all members have answered. */
    private record Survey(List<String> able, boolean complete) {}

    /** Asks a member which of these requirements it satisfies. It answers with one byte for each. */
    record Needs(List<Definition> all) {}

    /** Returns the builds of the cluster, as this node knows them. */
    public Builds builds() {
        return builds;
    }

    /**
     * Starts the exchange of build histories. On a member, also registers the metric and starts to ask the other
     * members which waiting work they can run.
     */
    public void start(MusterNode node) {
        builds.start(node);
        Driver driver = new Driver(node.host(), "muster-waiting-work");
        started = new Started(node, driver);
        nextLog = node.host().nanoTime();
        if (node.config().client()) {
            return;
        }
        node.telemetry()
                .gauge(
                        "muster_work_awaiting_code",
                        () -> olderThan(Duration.ZERO).size());
        ABLE.serve(node.requests(), question -> {
            List<Definition> needs = question.all();
            byte[] answer = new byte[needs.size()];
            for (int i = 0; i < answer.length; i++) {
                answer[i] = (byte) (builds.mayHave(needs.get(i)) ? 1 : 0);
            }
            return answer;
        });
        driver.start(() -> {
            survey(node);
            log();
            return Driver.IDLE;
        });
    }

    /** Ends the threads. */
    public void stop() {
        Started now = started;
        if (now != null) {
            now.driver().stop();
        }
        builds.stop();
    }

    private Host host() {
        return Objects.requireNonNull(started, "the node has not started")
                .node()
                .host();
    }

    /**
     * Reports work that waits. The report lapses after four seconds.
     *
     * @param name the work, as a phrase such as "workflow purchase/17"
     * @param place the shard or the consumer that must move for the work to run
     * @param lacking what the work waits for, as a phrase
     */
    public synchronized void report(String name, String place, Definition need, String lacking) {
        Work known = waiting.get(name);
        if (known != null || waiting.size() < WORK_MAX) {
            long since = known == null ? host().nanoTime() : known.since();
            waiting.put(name, new Work(name, place, need, lacking, since, Waits.deadline(host(), FORGOTTEN_AFTER)));
        }
    }

    private synchronized List<Work> olderThan(Duration age) {
        if (waiting.isEmpty()) {
            return List.of();
        }
        long now = host().nanoTime();
        waiting.values().removeIf(work -> now - work.expires() > 0);
        return waiting.values().stream()
                .filter(work -> now - work.since() >= age.toNanos())
                .toList();
    }

    /**
     * Returns, for each shard or consumer with waiting work, the members that can run some of that work. Each member is
     * mapped to a requirement that it satisfies.
     */
    public Map<String, Map<String, Definition>> ableMembers() {
        Map<String, Map<String, Definition>> byPlace = new HashMap<>();
        for (Work work : olderThan(MOVED_AFTER)) {
            Survey survey = surveys.get(work.need());
            for (String member : survey == null ? List.<String>of() : survey.able()) {
                byPlace.computeIfAbsent(work.place(), _ -> new TreeMap<>()).putIfAbsent(member, work.need());
            }
        }
        return byPlace;
    }

    /**
     * Returns whether the named work has waited for {@code REPORTED_AFTER}, and no other member can run it, by their
     * answers.
     */
    public synchronized boolean stranded(String name) {
        Work work = waiting.get(name);
        Survey survey = work == null ? null : surveys.get(work.need());
        return work != null
                && survey != null
                && survey.complete()
                && survey.able().isEmpty()
                && host().nanoTime() - work.since() >= REPORTED_AFTER.toNanos();
    }

    private void survey(MusterNode node) {
        List<Definition> needs = olderThan(Duration.ZERO).stream()
                .map(Work::need)
                .distinct()
                .limit(NEEDS_MAX)
                .toList();
        List<String> members = needs.isEmpty() ? List.of() : Members.othersWithServices(node);
        var asked = ABLE.askAll(node.requests(), members, new Needs(needs), ASK);
        Map<String, byte[]> answers =
                Waits.replies(node.host(), asked, Driver.IDLE).answers();
        Map<Definition, Survey> found = new HashMap<>();
        for (int i = 0; i < needs.size(); i++) {
            int index = i;
            List<String> able = answers.entrySet().stream()
                    .filter(answer -> answer.getValue()[index] == 1)
                    .map(Map.Entry::getKey)
                    .toList();
            found.put(needs.get(i), new Survey(able, answers.size() == asked.size()));
        }
        surveys = found;
    }

    private void log() {
        List<Work> all = olderThan(REPORTED_AFTER);
        if (all.isEmpty()) {
            nextLog = host().nanoTime();
        } else if (!Waits.left(host(), nextLog).isPositive()) {
            nextLog = Waits.deadline(host(), LOG_EVERY);
            Map<String, List<Work>> byCause = new LinkedHashMap<>();
            all.forEach(work -> byCause.computeIfAbsent(work.lacking(), _ -> new ArrayList<>())
                    .add(work));
            byCause.values().stream()
                    .limit(LISTED_MAX)
                    .forEach(same -> Driver.LOG.log(Level.WARNING, describe(same.getFirst(), same.size() - 1)));
        }
    }

    /** Returns a message for each of the first 100 pieces of work that have waited for some time. */
    public List<String> reported() {
        return olderThan(REPORTED_AFTER).stream()
                .limit(LISTED_MAX)
                .map(work -> describe(work, 0))
                .toList();
    }

    /** Returns the names of the work that has waited for some time, by what it waits for. */
    public Map<String, List<String>> namesByCause() {
        return olderThan(REPORTED_AFTER).stream()
                .collect(Collectors.groupingBy(Work::lacking, Collectors.mapping(Work::name, Collectors.toList())));
    }

    private static String describe(Work work, int more) {
        return ServiceCodes.WAITS_FOR_OTHER_CODE + " " + work.name()
                + (more == 0 ? " waits" : " and " + more + " more wait") + " for " + work.lacking()
                + ". Deploy that code, or cancel the work";
    }
}
