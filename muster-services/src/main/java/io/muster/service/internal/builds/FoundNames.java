package io.muster.service.internal.builds;

import io.muster.service.internal.builds.StoredName.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Recovers stored names from the data directory of a version of Muster that did not record them. */
final class FoundNames {
    /** The prefix of a job among the workflows, as the versions that recorded no names wrote it. */
    private static final String JOB = "job:";

    private FoundNames() {}

    /** Returns the workflows, jobs and entities in a history. Those that only replaced jars have count as earlier. */
    static BuildNames in(BuildHistory history) {
        List<Set<StoredName>> jars = new ArrayList<>(history.entries().all().stream()
                .sorted(Comparator.comparingLong(BuildHistory.Entry::since).reversed())
                .map(BuildHistory.Entry::definition)
                .collect(Collectors.groupingBy(
                        Definition::code,
                        LinkedHashMap::new,
                        Collectors.flatMapping(
                                FoundNames::of,
                                Collectors.<StoredName, Set<StoredName>>toCollection(LinkedHashSet::new))))
                .values());
        List<StoredName> current = new ArrayList<>();
        Set<StoredName> seen = new LinkedHashSet<>();
        for (Set<StoredName> jar : jars) {
            if (Collections.disjoint(seen, jar)) {
                current.addAll(jar);
            }
            seen.addAll(jar);
        }
        return new BuildNames(
                current, List.of(), seen.stream().map(StoredName::id).toList());
    }

    private static Stream<StoredName> of(Definition definition) {
        return named(Kind.JOB, definition, Definition.workflow(JOB, 0))
                .or(() -> named(Kind.WORKFLOW, definition, Definition.workflow("", 0)))
                .or(() -> named(Kind.ENTITY, definition, Definition.entity("", List.of())))
                .stream();
    }

    private static Optional<StoredName> named(Kind kind, Definition definition, Definition prefix) {
        return Optional.of(definition.name())
                .filter(name -> name.startsWith(prefix.name()))
                .map(name ->
                        StoredName.found(kind, "", name.substring(prefix.name().length())));
    }
}
