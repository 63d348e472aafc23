package io.muster.node.release;

import io.muster.codec.type.FieldKeeping;
import io.muster.inspect.Rewindable;
import io.muster.node.state.ReleaseView;
import io.muster.question.Asked;
import io.muster.release.CodeOutline;
import io.muster.release.LocalRelease;
import io.muster.wire.FormatNumber;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Obtains the {@link CodeOutline} of the active release for a standby, from this node's outline file or from a member,
 * and compares it with the outline of this node's build. The {@code ReleaseAgent} calls {@link #step}; any thread may
 * call the other methods.
 */
final class ActiveOutline {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /**
     * The result of comparing this build with a release.
     *
     * @param outline the release's outline, or null if no member that was asked has one
     * @param misread why this build would misread or damage the release's state, or null
     * @param conflict why calls would fail while both builds run, or null
     * @param conflictIfLarge like {@code conflict}, but for a state that is too large to be copied for a read
     * @param keeping how a switch keeps the release's fields
     */
    private record Known(
            long release,
            @Nullable CodeOutline outline,
            @Nullable String misread,
            @Nullable String conflict,
            @Nullable String conflictIfLarge,
            FieldKeeping keeping) {
        Known(long release) {
            this(release, null, null, null, null, FieldKeeping.ALL);
        }
    }

    private final ReleasedGroup group;
    private final OutlineFile file;
    private final @Nullable CodeOutline own;
    private final Map<Long, Asked<byte[]>> answers = new TreeMap<>();
    private long asked;
    private volatile int format;
    private volatile Known known = new Known(0);

    ActiveOutline(ReleasedGroup group, OutlineFile file) {
        this.group = group;
        this.file = file;
        byte[] encoded = file.get(group.id(), OutlineFile.LAST_BUILD);
        this.own = encoded == null ? null : CodeOutline.decode(encoded);
        this.format = file.format(group.id());
    }

    /** On a standby, loads or requests the active release's outline and compares it, unless that is done already. */
    void step(ReleaseView view, Runnable wake) {
        long active = view.ledger().active();
        if (format != FormatNumber.CURRENT
                && (view.runsActiveRelease() ? active != 0 : group.state().isNew())) {
            format = FormatNumber.CURRENT;
            file.putFormat(group.id(), format);
            file.save();
        }
        file.onActive(group.id(), active);
        if (asked != active) {
            asked = active;
            answers.clear();
            group.state().release().onActive(null);
        }
        if (view.runsActiveRelease() || own == null) {
            known = known.release == active ? known : new Known(active);
        } else if (known.release != active || known.outline == null) {
            byte[] encoded = file.get(group.id(), active);
            if (encoded == null) {
                ask(active, wake);
            } else {
                compare(own, active, CodeOutline.decode(encoded));
            }
        }
    }

    private void ask(long active, Runnable wake) {
        List<Long> members = group.peers(_ -> true);
        answers.keySet().retainAll(members);
        answers.values().removeIf(answer -> answer.isDone() && !ReleaseRequests.hasReplied(answer));
        for (long member : members) {
            Asked<byte[]> answer = answers.computeIfAbsent(member, key -> {
                Asked<byte[]> sent =
                        ReleaseRequests.askRelease(group, ReleasedGroup.nameOf(group.view(), key), active, TIMEOUT);
                sent.onAnswer(_ -> wake.run());
                return sent;
            });
            byte[] encoded = ReleaseRequests.outline(answer);
            if (encoded != null) {
                file.put(group.id(), active, encoded);
                file.save();
                wake.run();
                return;
            }
        }
        boolean answered = answers.values().stream().allMatch(ReleaseRequests::hasReplied);
        known = new Known(answered ? active : 0);
    }

    private void compare(CodeOutline mine, long release, CodeOutline active) {
        group.state().release().onActive(active);
        known = new Known(
                release,
                active,
                mine.misreadState(active),
                mine.conflictWith(active, true),
                mine.conflictWith(active, false),
                mine.keepingFrom(active));
    }

    /** Returns whether the active release runs a version of Muster that cannot be a member beside this one. */
    boolean isTooOldToRoll() {
        return format < FormatNumber.PREVIOUS;
    }

    /** Returns whether the outline of the active release has been compared, or no reachable member has it. */
    boolean isSettled(ReleaseView view) {
        return own == null || known.release == view.ledger().active();
    }

    /** Returns whether the active release's outline is known, which shows that its replicas can prepare a switch. */
    boolean isKnown(ReleaseView view) {
        Known now = known;
        return now.release == view.ledger().active() && now.outline != null;
    }

    /** Returns why this build would misread the state of the active release, or null. */
    @Nullable
    String misread(ReleaseView view) {
        Known now = known;
        return now.release == view.ledger().active() ? now.misread : null;
    }

    /** Returns why calls would fail while this build runs beside the active release, or null. */
    @Nullable
    String conflict(ReleaseView view, boolean copiesState) {
        Known now = known;
        return now.release != view.ledger().active() ? null : copiesState ? now.conflict : now.conflictIfLarge;
    }

    /** Returns how a switch keeps the fields of the active release, with all values that it may omit. */
    FieldKeeping keeping(ReleaseView view) {
        Known now = known;
        return now.release == view.ledger().active() ? now.keeping : FieldKeeping.ALL;
    }

    private @Nullable CodeOutline active(ReleaseView view) {
        Known now = known;
        return now.release == view.ledger().active() ? now.outline : null;
    }

    /** Returns whether the active release is this build on another version of Muster. A call may take long. */
    boolean isSameBuild(ReleaseView view) {
        LocalRelease release = group.state().release();
        CodeOutline active = active(view);
        return release.wasKnownAs(view.ledger().active(), active == null ? null : active.with(release.text()));
    }

    /** Returns whether the active release has a migration. Unlike the recorded outcomes, this survives a power loss. */
    boolean migrates(ReleaseView view) {
        CodeOutline active = active(view);
        return active != null && active.dropped().contains(CodeOutline.MIGRATES);
    }

    /** Returns those of {@code writes} that this build may apply differently from the active release. */
    List<String> changed(ReleaseView view, Collection<String> writes) {
        CodeOutline active = active(view);
        List<String> changed = writes.stream()
                // An import runs no code of the application. A replay reports one that this build cannot read.
                .filter(write -> !write.endsWith("." + Rewindable.IMPORT))
                .filter(write -> own == null || active == null || !own.appliesLike(active, write))
                .toList();
        if (changed.isEmpty()) {
            return List.of();
        }
        LocalRelease release = group.state().release();
        // A fingerprint does not show whether the text of muster.release has changed.
        long fingerprint = release.text().isEmpty()
                ? file.fingerprint(
                        group.id(), view.ledger().active(), group.state().activeProcess())
                : 0;
        Set<String> proven =
                active == null ? Set.of() : release.code().unchangedSince(active.with(release.text()), fingerprint);
        return changed.stream()
                .filter(write -> !proven.contains(write) && !proven.contains(""))
                .toList();
    }

    /** Returns why the record of the active release does not prove the {@link #changed} writes unchanged. */
    String doubt(ReleaseView view) {
        CodeOutline active = active(view);
        if (active == null) {
            return "no reachable node has a record of that release's code, so any change of the application counts";
        }
        if (active.offers("")) {
            return "muster.release, codeVersion() or a class in the state machine's signatures differs";
        }
        // Labels came with the present hashes.
        return file.label(group.id(), view.ledger().active()) == null
                ? "an earlier Muster has hashed them together with other classes, libraries and resources, so a"
                        + " change of those may count too"
                : "their code or muster.release differs, or they use injected values, files or libraries, so that"
                        + " any change counts";
    }
}
