package io.muster.service.queue.internal;

import io.muster.DeploymentRejectedException;
import io.muster.MusterConfig;
import io.muster.codes.ConfigCodes;
import io.muster.service.queue.QueueLimits;
import io.muster.service.queue.Rate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The queues that the properties {@code muster.queue.<name>.*} of one node declare. */
public final class QueueConfig {
    private static final Pattern KEY = Pattern.compile("muster\\.queue\\.([^.]+)\\.(.+)");

    private final SortedMap<String, QueueLimits> limits = new TreeMap<>();

    /**
     * Reads the queues from the configuration.
     *
     * @throws DeploymentRejectedException if a rate is not valid
     */
    public QueueConfig(MusterConfig config) {
        List<String> problems = new ArrayList<>();
        new TreeMap<>(config.beans()).forEach((key, value) -> {
            Matcher parts = KEY.matcher(key);
            if (declares(key) && parts.matches()) {
                try {
                    QueueLimits known = limits.getOrDefault(parts.group(1), QueueLimits.NONE);
                    limits.put(parts.group(1), with(known, parts.group(2), value));
                } catch (IllegalArgumentException e) {
                    problems.add(ConfigCodes.BAD_VALUE + " " + key + ": " + e.getMessage());
                }
            }
        });
        if (!problems.isEmpty()) {
            throw new DeploymentRejectedException(problems);
        }
    }

    private static boolean declares(String key) {
        return key.matches(".*\\.(key[-.])?(concurrency|rate|capacity)");
    }

    /** Returns whether a node's configuration sets any limit of the given queue. */
    public static boolean declares(MusterConfig config, String queue) {
        return config.beans().keySet().stream()
                .anyMatch(key -> key.startsWith("muster.queue." + queue + ".") && declares(key));
    }

    private static QueueLimits with(QueueLimits known, String setting, String value) {
        return switch (setting.replace('.', '-')) {
            case "concurrency" -> known.withConcurrency(Integer.parseInt(value));
            case "key-concurrency" -> known.withKeyConcurrency(Integer.parseInt(value));
            case "rate" -> known.withRate(Rate.parse(value));
            case "key-rate" -> known.withKeyRate(Rate.parse(value));
            default -> known.withCapacity(Integer.parseInt(value));
        };
    }

    SortedMap<String, QueueLimits> limits() {
        return Collections.unmodifiableSortedMap(limits);
    }
}
