package io.muster.runtimes;

import io.muster.MusterNode;
import io.muster.cdi.Cluster;
import io.muster.service.collection.ReplicatedCounter;
import io.muster.service.collection.ReplicatedMap;
import io.muster.service.job.Jobs;
import io.muster.service.lock.Held;
import io.muster.service.lock.Locks;
import io.muster.service.workflow.Workflows;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** The operations that the suite calls, independent of HTTP. */
@ApplicationScoped
public class Shop {
    private final String deployment = UUID.randomUUID().toString();
    private final AtomicInteger events = new AtomicInteger();
    private final Map<String, Integer> observations = new ConcurrentHashMap<>();
    private final Map<String, Held> holds = new ConcurrentHashMap<>();

    @Inject
    Stock stock;

    @Inject
    Audit audit;

    @Inject
    Wishes wishes;

    @Inject
    Notes notes;

    @Inject
    LifeCycle lifeCycle;

    @Inject
    Cluster cluster;

    @Inject
    Locks locks;

    @Inject
    Workflows workflows;

    @Inject
    Jobs jobs;

    @Inject
    @Named("ticks")
    ReplicatedCounter ticks;

    @Inject
    @Named("tags")
    ReplicatedMap<String, List<String>> tags;

    void observe(@Observes Stock.Received event) {
        events.incrementAndGet();
    }

    /** Counts, on this node only, something that a runtime's scheduler or exporter did. */
    public void observed(String name) {
        observations.merge(name, 1, Integer::sum);
    }

    public String call(String operation, String argument) throws Exception {
        try {
            return String.valueOf(run(operation, argument));
        } catch (Stock.OutOfStock e) {
            return "OutOfStock: " + e.getMessage();
        }
    }

    private Object run(String operation, String argument) throws Exception {
        return switch (operation) {
            case "receive" -> stock.receive(argument);
            case "take" -> stock.take(argument);
            case "addItems" -> {
                stock.addItems(Integer.parseInt(argument));
                yield stock.level("item-" + argument);
            }
            case "snapshot" -> {
                cluster.administration().snapshot(MusterNode.DEFAULT_GROUP, Duration.ofSeconds(50));
                yield true;
            }
            case "insist" -> stock.insist();
            case "level" -> stock.level(argument);
            case "note" -> audit.note();
            case "wish" -> wishes.add(argument);
            case "wishes" -> wishes.count() + " " + wishes.all();
            case "addNotes" -> lifeCycle.note();
            case "notes" -> String.join(",", notes.all());
            case "startedBeforeWork" -> lifeCycle.startedBeforeWork();
            case "events" -> events.get();
            case "observed" -> observations.getOrDefault(argument, 0);
            case "constructed" -> Audit.CONSTRUCTED.get();
            case "lock" ->
                locks.lock(argument)
                        .tryAcquire()
                        .map(held -> holds.put(argument, held) == null)
                        .orElse(false);
            case "unlock" -> {
                holds.remove(argument).close();
                yield true;
            }
            case "restock" -> workflows.start(Restock.class, argument, argument).join(Duration.ofSeconds(50));
            case "enqueue" -> {
                jobs.enqueue(Supplier::deliverLater, argument).join(Duration.ofSeconds(50));
                yield stock.level(argument);
            }
            case "ticks" -> ticks.get();
            case "tag" -> tags.merge("all", List.of(argument), (old, added) -> List.of(old.getLast(), argument));
            case "release" ->
                cluster.administration().release(MusterNode.DEFAULT_GROUP).stream()
                        .flatMap(status -> status.nodes().stream())
                        .filter(node -> node.id().equals(argument))
                        .flatMap(node -> Stream.ofNullable(node.release()))
                        .findFirst()
                        .orElse("none");
            case "deployment" -> deployment;
            case "pid" -> ProcessHandle.current().pid();
            default -> throw new IllegalArgumentException(operation);
        };
    }
}
