package io.muster.service.entity.internal;

import io.muster.MusterConfig;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.service.entity.EntityType;
import io.muster.service.sharding.internal.ShardLayout;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** Applies the configuration properties under {@code muster.entity} to entity types. */
public final class EntityOverrides {
    private static final String PREFIX = "muster.entity.";
    private static final List<String> ATTRIBUTES =
            List.of("mailbox", "concurrency", "maxidle", "maxdeliveries", "shardgroup");
    private static final EntityType<Object> DEFAULTS =
            EntityType.builder("defaults", Object.class, self -> self).build();

    private final Map<String, String> values = new TreeMap<>();

    /** Reads the properties under {@code muster.entity}. The configuration has already validated their values. */
    public EntityOverrides(MusterConfig config) {
        values.putAll(config.beans());
        values.keySet().removeIf(key -> !key.startsWith(PREFIX));
    }

    /**
     * Returns whether a property name refers to this type and attribute. Case and separators are ignored, because an
     * environment variable preserves neither.
     */
    private static boolean names(String key, String type, String attribute) {
        return folded(key).equals(folded(PREFIX + type + attribute));
    }

    private static String folded(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[._-]", "");
    }

    private Optional<String> key(String type, String attribute) {
        return values.keySet().stream()
                .filter(key -> names(key, type, attribute))
                .min(Comparator.comparing(key -> !key.startsWith(PREFIX + type + ".")));
    }

    /**
     * Returns the configured value of an attribute. A property for all types applies only if the type has left the
     * attribute at its default.
     */
    private Optional<String> value(EntityType<?> type, String attribute, Function<EntityType<?>, Object> declared) {
        return key(type.name(), attribute)
                .or(() -> key("", attribute).filter(_ -> declared.apply(type).equals(declared.apply(DEFAULTS))))
                .map(values::get);
    }

    /** Returns a type with its configured attributes, or throws {@link ServiceException} for an unknown shard group. */
    public <T> EntityType<T> apply(EntityType<T> type, ShardLayout layout) {
        EntityType.Builder<T> changed = type.toBuilder();
        value(type, "mailbox", EntityType::mailbox).map(Integer::valueOf).ifPresent(changed::mailbox);
        value(type, "concurrency", EntityType::concurrency)
                .map(Integer::valueOf)
                .ifPresent(changed::concurrency);
        value(type, "maxdeliveries", EntityType::maxDeliveries)
                .map(Integer::valueOf)
                .ifPresent(changed::maxDeliveries);
        value(type, "maxidle", EntityType::maxIdle).map(Duration::parse).ifPresent(changed::maxIdle);
        Optional<String> groupKey = key(type.name(), "shardgroup");
        String group = groupKey.map(values::get).orElse(type.shardGroup());
        if (groupKey.isPresent() && !layout.groups().contains(group)) {
            throw new ServiceException(
                    ServiceCodes.NO_SUCH_SHARD_GROUP,
                    ServiceException.Reason.MISUSE,
                    groupKey.get() + " names no shard group: use one of " + layout.groups());
        }
        layout.count(group);
        return changed.shardGroup(group).build();
    }

    /** Returns the names of the properties under {@code muster.entity} that apply to none of these entity types. */
    public List<String> unusedKeys(Collection<String> types) {
        return values.keySet().stream()
                .filter(key -> Stream.concat(Stream.of(""), types.stream())
                        .noneMatch(type -> ATTRIBUTES.stream().anyMatch(attribute -> names(key, type, attribute))))
                .toList();
    }
}
