package io.muster.service.internal.builds;

import io.muster.codes.ServiceCodes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The stored names of one build, and the rule that finds renames between two builds.
 *
 * @param dropped the names that the build gives up on purpose
 * @param earlier the ids of the names of previous builds, newest first; a rollback may return to them
 */
public record BuildNames(List<StoredName> declared, List<String> dropped, List<String> earlier) {
    private static final int EARLIER_MAX = 2000;

    /** A name that has vanished, and the one of its kind that has most likely taken its place. */
    record Rename(StoredName from, StoredName to) {
        private int likeness() {
            return from.sharedParts(to) + (from.resembles(to) ? 2 : 0);
        }

        String message() {
            return ServiceCodes.STORED_NAME_CHANGED + " the " + from.kind().label() + " '" + from.name() + "'"
                    + (from.scope().isEmpty() ? "" : " of '" + from.scope() + "'") + " is gone, and '" + to.name()
                    + "' is new. A rename would repeat or strand its work. "
                    + from.kind().edit(from.name()) + " "
                    + to.source().where() + ". If that is no rename, add @Dropped(\"" + from.name() + "\") to "
                    + to.source().bean().replaceFirst(".*[.$]", "");
        }
    }

    /** Returns whether this build or one of its predecessors has had a name. */
    boolean knows(StoredName name) {
        return declares(name) || earlier.contains(name.id()) || dropped.contains(name.name());
    }

    private boolean declares(StoredName name) {
        return declared.stream()
                .anyMatch(own -> own.name().equals(name.name())
                        && own.kind() == name.kind()
                        // Configuration can change the scope of unchanged code, such as the topic of a consumer.
                        && (own.scope().equals(name.scope()) || own.source().equals(name.source())));
    }

    /** Pairs the names that this build has lost with those that it has gained. Each is in at most one pair. */
    List<Rename> renamesSince(BuildNames before) {
        List<StoredName> gained =
                declared.stream().filter(name -> !before.knows(name)).toList();
        List<Rename> candidates = before.declared.stream()
                .filter(old -> !declares(old) && !dropped.contains(old.name()))
                .flatMap(old ->
                        gained.stream().filter(name -> mayReplace(name, old)).map(name -> new Rename(old, name)))
                .sorted(Comparator.comparingInt(Rename::likeness).reversed())
                .toList();
        List<Rename> renames = new ArrayList<>();
        Set<String> paired = new HashSet<>();
        for (Rename rename : candidates) {
            List<String> ids = List.of(rename.from.id(), rename.to.id());
            if (Collections.disjoint(paired, ids)) {
                paired.addAll(ids);
                renames.add(rename);
            }
        }
        return renames;
    }

    private static boolean mayReplace(StoredName name, StoredName old) {
        // An entity's name is the only way to its state, so a change between two explicit names counts too.
        boolean lostItsName = (name.derived() || name.kind() == StoredName.Kind.ENTITY)
                && name.source().where().equals(old.source().where());
        return name.kind() == old.kind() && name.scope().equals(old.scope()) && (old.derived() || lostItsName);
    }

    /** Returns these names as the successor of a build. */
    BuildNames after(BuildNames before) {
        Stream<String> lost =
                before.declared.stream().filter(old -> !declares(old)).map(StoredName::id);
        return new BuildNames(
                declared,
                dropped,
                Stream.concat(lost, before.earlier.stream())
                        .distinct()
                        .limit(EARLIER_MAX)
                        .toList());
    }

    static BuildNames union(List<BuildNames> builds) {
        return new BuildNames(
                builds.stream()
                        .flatMap(each -> each.declared.stream())
                        .distinct()
                        .toList(),
                builds.stream()
                        .flatMap(each -> each.dropped.stream())
                        .distinct()
                        .toList(),
                builds.stream()
                        .flatMap(each -> each.earlier.stream())
                        .distinct()
                        .toList());
    }
}
