package io.muster.cdi.extension.validation.declarations;

import io.muster.config.KeyCatalog;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * Takes each list whole from the highest source and profile that has any part of it. MicroProfile Config resolves each
 * element by itself, so a shorter list for staging would keep the remaining elements of production.
 */
final class ListSources {
    /** For each list with elements, tells whether the chosen source has a property. */
    private final Map<String, Predicate<String>> chosen = new HashMap<>();

    ListSources(Config config, Collection<String> names) {
        Map<String, Set<String>> parts = new HashMap<>();
        names.forEach(name -> KeyCatalog.listOf(name)
                .ifPresent(list -> parts.computeIfAbsent(list, _ -> new HashSet<>(List.of(list, list + "[0]")))
                        .add(name)));
        if (parts.isEmpty()) {
            return;
        }

        // Of several profiles, the last one has priority.
        List<String> prefixes = new ArrayList<>(List.of(""));
        Stream.of("quarkus.profile", Config.PROFILE)
                .flatMap(key -> config.getOptionalValue(key, String.class).stream())
                .flatMap(profiles -> Stream.of(profiles.split(",", -1)))
                .forEach(profile -> prefixes.addFirst("%" + profile.strip() + "."));
        for (ConfigSource source : config.getConfigSources()) {
            for (String prefix : prefixes) {
                Predicate<String> has = name -> source.getValue(prefix + name) != null;
                parts.forEach((list, own) -> {
                    if (own.stream().anyMatch(has)) {
                        chosen.putIfAbsent(list, has);
                    }
                });
            }
        }
    }

    /** Returns whether a property belongs to a list that a higher source or profile replaces. */
    boolean isReplaced(String name) {
        Predicate<String> has =
                chosen.isEmpty() ? null : chosen.get(KeyCatalog.listOf(name).orElse(name));
        return has != null && !has.test(name);
    }
}
