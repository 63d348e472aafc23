package io.muster.node.voiding;

import io.muster.ServiceException;
import io.muster.codes.NodeCodes;
import io.muster.internal.Interruptions;
import io.muster.node.call.LockedSection;
import io.muster.node.peer.MemberInfo;
import io.muster.raft.EntryId;
import java.time.Duration;
import java.util.List;

/** The command with which an operator voids a write. Runs on the caller's thread. */
final class VoidCommand {

    private static final Duration POLL = Duration.ofMillis(10);

    private final GuardedGroup group;
    private final long index;
    private final long deadline;

    VoidCommand(GuardedGroup group, long index, Duration timeout) {
        LockedSection.forbid("an administration call");
        this.group = group;
        this.index = index;
        this.deadline = group.now() + timeout.toNanos();
    }

    /** See {@link io.muster.Administration#voidWrite}. */
    void run() {
        Survey first = ask(holders(), VoidRequests.Step.ASK, new EntryId(index, 1));
        if (!first.with(WriteState.Kind.VOIDED).isEmpty()) {
            return;
        }
        List<String> stuck =
                first.asked().stream().filter(id -> first.of(id).term() != 0).toList();
        if (stuck.isEmpty()) {
            throw failure(ServiceException.Reason.CONFLICT, "no replica has stopped there. The status names the index");
        }
        EntryId write = new EntryId(index, first.of(stuck.getFirst()).term());
        if (!first.with(WriteState.Kind.APPLIED).isEmpty()) {
            ask(stuck.stream().map(MemberInfo::of).toList(), VoidRequests.Step.ABANDON, write);
        }
        requireVoidable(first);
        // Leaves out the absent members, because each request to one would take its full timeout.
        List<String> absent = first.with(WriteState.Kind.ABSENT);
        List<MemberInfo> present =
                holders().stream().filter(each -> !absent.contains(each.id())).toList();
        while (true) {
            Survey answers = ask(present, VoidRequests.Step.GIVE_UP, write);
            if (!answers.with(WriteState.Kind.VOIDED).isEmpty()) {
                return;
            }
            requireVoidable(answers);
            ask(present, VoidRequests.Step.FORCE, write);
            pause();
        }
    }

    private List<MemberInfo> holders() {
        return group.holders(group.local().status().membership());
    }

    private void requireVoidable(Survey answers) {
        List<String> applied = answers.with(WriteState.Kind.APPLIED);
        if (!applied.isEmpty()) {
            throw failure(
                    ServiceException.Reason.CONFLICT,
                    applied.getFirst() + " has applied it. The other replicas take that state");
        }
    }

    private Survey ask(List<MemberInfo> members, VoidRequests.Step step, EntryId write) {
        Survey survey = new Survey(group, members, step, write, 0, _ -> false);
        while (!survey.isDone()) {
            pause();
        }
        return survey;
    }

    private void pause() {
        if (deadline - group.now() <= 0) {
            throw failure(
                    ServiceException.Reason.UNKNOWN, "the time ran out. The group needs a leader; repeat the call");
        }
        try {
            group.host().sleep(POLL);
        } catch (InterruptedException e) {
            throw Interruptions.whileAwaiting("voiding a write");
        }
    }

    private ServiceException failure(ServiceException.Reason reason, String why) {
        return failure(group.name(), index, reason, why);
    }

    static ServiceException failure(String group, long index, ServiceException.Reason reason, String why) {
        return new ServiceException(
                NodeCodes.WRITE_NOT_VOIDED, reason, "cannot void index " + index + " of group '" + group + "': " + why);
    }
}
