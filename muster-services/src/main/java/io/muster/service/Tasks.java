package io.muster.service;

import io.muster.Consistency;
import io.muster.service.schedule.TaskStatus;
import io.muster.service.schedule.internal.TaskInventory;
import io.muster.service.topic.internal.TopicModule;
import io.muster.spi.Telemetry;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Tells which singletons, schedules and durable consumers of the cluster run, and where. This class is thread-safe. */
public final class Tasks {
    private final TaskInventory inventory;
    private final @Nullable TopicModule topics;

    Tasks(TaskInventory inventory, @Nullable TopicModule topics) {
        this.inventory = inventory;
        this.topics = topics;
    }

    /** {@return all tasks by kind and name, including those that no node runs} */
    public List<TaskStatus> list() {
        return list(Consistency.LINEARIZABLE);
    }

    private List<TaskStatus> list(Consistency level) {
        List<TaskStatus> all = new ArrayList<>(inventory.list(level));
        if (topics != null) {
            all.addAll(topics.consumers(level));
        }
        return List.copyOf(all);
    }

    /** {@return the tasks that should run and do not, as far as this node knows; the call needs no quorum} */
    public List<TaskStatus> notRunning() {
        return list(Consistency.LOCAL).stream()
                .filter(TaskStatus::needsAttention)
                .toList();
    }

    /**
     * Removes a singleton, or a schedule with its records, that the application no longer declares. Otherwise it is
     * listed as unattended for 30 days. For a consumer, use {@link io.muster.service.topic.Topics#deleteConsumer}.
     *
     * @param kind {@code SINGLETON} or {@code SCHEDULE}
     * @param name the name of the task
     * @throws io.muster.ServiceException if there is no such task, or a node is a candidate for it
     */
    public void forget(TaskStatus.Kind kind, String name) {
        inventory.forget(kind, name);
    }

    void addGauges(Telemetry telemetry) {
        for (TaskStatus.Kind kind : TaskStatus.Kind.values()) {
            telemetry.gauge(
                    "muster_tasks_not_running{kind=\"" + kind.name().toLowerCase(Locale.ROOT) + "\"}",
                    () -> notRunning().stream()
                            .filter(task -> task.kind() == kind)
                            .count());
        }
    }
}
