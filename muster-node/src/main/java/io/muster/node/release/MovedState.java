package io.muster.node.release;

import io.muster.Backup;
import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.apply.handler.HandlerTraits;
import io.muster.codes.NodeCodes;
import io.muster.node.storage.GroupIds;
import io.muster.node.storage.NodeStorage;
import io.muster.release.CodeOutline;
import io.muster.spi.CommandHandler;
import io.muster.status.AbandonedGroups;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds a bean or state machine that the build of a starting node keeps in another group than its stored state. It
 * would start empty there, and no trial would notice that.
 *
 * <p>The {@link OutlineFile} tells what each stored group holds. It has only the name of a group that comes from a
 * backup or has a plain handler. A build that lacks such a group and adds another is refused, because a rename cannot
 * be ruled out. A node without data compares its build with those of the members.
 */
public final class MovedState {
    private final MusterConfig config;
    private final NodeStorage storage;
    private final OutlineFile outlines;
    private final Map<String, CommandHandler> handlers;
    private final Map<String, Integer> ids;
    private final Map<String, CodeOutline> built = new TreeMap<>();

    /** Prepares the check. {@code ids} holds the id of each group of the build. */
    public MovedState(
            MusterConfig config,
            NodeStorage storage,
            OutlineFile outlines,
            Map<String, CommandHandler> handlers,
            Map<String, Integer> ids) {
        this.config = config;
        this.storage = storage;
        this.outlines = outlines;
        this.handlers = handlers;
        this.ids = ids;
    }

    /** Records the names of the groups that come from a backup, because the log stores only their ids. */
    public void onRestored(Backup backup) {
        backup.groups().stream()
                .filter(part -> part.id() > 0 && hasRun(part.id()) && isOfApplication(part.name()))
                .forEach(part -> outlines.putName(part.id(), part.name()));
        outlines.save();
    }

    /** Returns why the build does not fit the data, starting with an error code, or null if it does. */
    public @Nullable String check() {
        if (config.client() || config.membership().witness()) {
            return null;
        }
        Map<Integer, String> kept = new TreeMap<>();
        ids.forEach((name, id) -> {
            if (keepsState(name)) {
                kept.put(id, name);
            }
        });
        for (int stored : storedGroups()) {
            for (Map.Entry<Integer, String> group : kept.entrySet()) {
                String moved = group.getKey() == stored ? null : moved(stored, kept.get(stored), group.getValue());
                if (moved != null) {
                    return NodeCodes.STATE_MOVED + " " + moved;
                }
            }
        }
        kept.forEach(outlines::putName);
        return null;
    }

    /** Returns the id of the group of each bean or state machine, by the hash of its name. */
    public Map<Integer, Long> places() {
        Map<Integer, Long> places = new TreeMap<>();
        Set<Integer> ambiguous = new TreeSet<>();
        ids.forEach((group, id) -> holders(own(keepsState(group) ? group : null))
                .keySet()
                .forEach(holder -> {
                    // One type of state machine can have several groups.
                    if (places.put(holder.hashCode(), (long) id) != null) {
                        ambiguous.add(holder.hashCode());
                    }
                }));
        places.keySet().removeAll(ambiguous);
        return places;
    }

    /** Like {@link #check}, but compares the build with the {@link #places} of a member instead of with stored data. */
    public @Nullable String checkAgainst(Map<Integer, Long> theirs) {
        for (String group : ids.keySet()) {
            CodeOutline now = own(keepsState(group) ? group : null);
            for (String holder : holders(now).keySet()) {
                int from = theirs.getOrDefault(holder.hashCode(), 0L).intValue();
                boolean stays = ids.entrySet().stream()
                        .anyMatch(each -> each.getValue() == from
                                && holders(own(each.getKey())).containsKey(holder));
                if (from != 0
                        && !stays
                        && !givesUp(now, holder, from)
                        && config.storage().retired().stream().noneMatch(name -> GroupIds.idOf(name) == from)) {
                    return NodeCodes.STATE_MOVED + " " + describe(holder, now, from, null, group);
                }
            }
        }
        return null;
    }

    /** Returns the groups that have data on this node, and that the build lacks. */
    public AbandonedGroups abandoned() {
        Set<Integer> lacking = storedGroups();
        lacking.removeAll(ids.values());
        return new AbandonedGroups(
                name -> lacking.contains(GroupIds.idOf(name)),
                lacking.stream().anyMatch(id -> outlines.name(id) == null && recorded(id) == null));
    }

    private Set<Integer> storedGroups() {
        Set<Integer> stored = new TreeSet<>(storage.log().groups());
        stored.addAll(storage.snapshots().groups());
        config.storage().retired().forEach(name -> stored.remove(GroupIds.idOf(name)));
        stored.removeIf(id -> id < 0 || !hasRun(id));
        return stored;
    }

    /** Returns whether a group has more than its initial entry. */
    private boolean hasRun(int id) {
        return storage.log().restored(id).terms().lastIndex() > 1;
    }

    private static boolean isOfApplication(String group) {
        return !group.startsWith("muster-");
    }

    @SuppressWarnings("ReferenceEquality") // CommandHandler.NONE is a singleton
    private boolean keepsState(String group) {
        return isOfApplication(group) && handlers.get(group) != CommandHandler.NONE;
    }

    /** Returns the outline of the code that has written a group's state, or null. */
    private @Nullable CodeOutline recorded(int id) {
        byte[] encoded = outlines.get(id, outlines.active(id));
        encoded = encoded != null ? encoded : outlines.get(id, OutlineFile.LAST_BUILD);
        return encoded == null || !hasRun(id) ? null : CodeOutline.decode(encoded);
    }

    private @Nullable CodeOutline own(@Nullable String group) {
        return group == null
                ? null
                : built.computeIfAbsent(
                        group,
                        name -> CodeOutline.of(HandlerTraits.of(Objects.requireNonNull(handlers.get(name)))
                                .build()));
    }

    private static Map<String, List<String>> holders(@Nullable CodeOutline outline) {
        return outline == null ? Map.of() : outline.holders();
    }

    /**
     * Describes the state that has moved from a stored group to the group {@code to}, or returns null.
     *
     * @param kept the name of the stored group if the build still keeps state in it, or else null
     */
    private @Nullable String moved(int from, @Nullable String kept, String to) {
        int target = Objects.requireNonNull(ids.get(to));
        CodeOutline before = recorded(from);
        String name = kept != null ? kept : outlines.name(from);
        if (before == null) {
            return kept == null && name != null && !hasRun(target) && !givesUp(own(to), "", from)
                    ? "this build lacks the stored group '" + name + "', and would start the new group '" + to
                            + "' empty. If that is a rename, restore the name. Otherwise list '" + name
                            + "' in muster.groups.retired, which deletes its state"
                    : null;
        }
        Map<String, List<String>> gone = new TreeMap<>(before.holders());
        gone.keySet().removeAll(holders(own(kept)).keySet());
        if (gone.isEmpty()) {
            return null;
        }
        CodeOutline now = own(to);
        Map<String, List<String>> added = new TreeMap<>(holders(now));
        added.keySet().removeAll(holders(recorded(target)).keySet());
        for (Map.Entry<String, List<String>> holder : added.entrySet()) {
            // Equal members reveal a class that was renamed in the same build.
            if ((gone.containsKey(holder.getKey()) || gone.containsValue(holder.getValue()))
                    && !givesUp(now, holder.getKey(), from)) {
                return describe(holder.getKey(), now, from, name, to);
            }
        }
        return null;
    }

    private static boolean givesUp(@Nullable CodeOutline outline, String bean, int group) {
        return outline != null && outline.groupsGivenUp(bean).anyMatch(name -> GroupIds.idOf(name) == group);
    }

    private static String describe(
            String holder, @Nullable CodeOutline now, int id, @Nullable String known, String to) {
        boolean isBean = !Objects.requireNonNull(now).offers("");
        String from = id == GroupIds.idOf(MusterNode.DEFAULT_GROUP) ? MusterNode.DEFAULT_GROUP : known;
        String name = from == null ? "NAME" : from;
        return holder + " would start empty in group '" + to + "', because its state is in "
                + (from == null ? "the group NAME that the previous build gave it" : "group '" + from + "'")
                + ". Restore that group. To start without the state, "
                + (isBean
                        ? "add @Dropped(\"group " + name + "\") to " + holder
                                + "; 'muster export' on the previous build and 'muster import' carry it over"
                        : "list '" + name + "' in muster.groups.retired, which deletes it");
    }
}
