package io.muster.cdi.extension.model;

import io.muster.MusterConfig;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The immutable model of a validated application.
 *
 * @param beans the replicated beans, ordered by group and name
 */
public record Deployment(MusterConfig config, List<ReplicatedBean<?>> beans) {
    public Deployment {
        beans = List.copyOf(beans);
    }

    public Map<Class<?>, ReplicatedBean<?>> byClass() {
        Map<Class<?>, ReplicatedBean<?>> byClass = new LinkedHashMap<>();
        beans.forEach(bean -> byClass.put(bean.javaClass(), bean));
        return byClass;
    }

    /** The beans of each group, groups and beans in order of their names. */
    public Map<String, List<ReplicatedBean<?>>> byGroup() {
        Map<String, List<ReplicatedBean<?>>> byGroup = new TreeMap<>();
        for (ReplicatedBean<?> bean : beans) {
            byGroup.computeIfAbsent(bean.group(), _ -> new ArrayList<>()).add(bean);
        }
        return byGroup;
    }
}
