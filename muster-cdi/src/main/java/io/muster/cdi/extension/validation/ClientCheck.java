package io.muster.cdi.extension.validation;

import io.muster.cdi.extension.model.BatchHook;
import io.muster.cdi.extension.model.BeanMethod;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.ReplicatedBean;

/** Names, at the deployment of a client, the parts of a bean that need a replica. */
final class ClientCheck {
    /** The number of the warning about something that happens only on members. */
    static final int MEMBERS_ONLY = 1608;

    private ClientCheck() {}

    static void check(ReplicatedBean<?> bean, Problems problems) {
        for (BeanMethod method : bean.methods()) {
            if (method instanceof BeanMethod.ReadMethod read
                    && read.arguments() == null
                    && !read.id().isEmpty()) {
                problems.error(
                        1607,
                        read.where(),
                        "takes an argument that cannot be sent to another node, and a client sends every read to a"
                                + " member. Pass values instead, or run this node as a member");
            } else if (method instanceof BeanMethod.WriteMethod write && !write.forward()) {
                problems.warning(
                        MEMBERS_ONLY,
                        write.where(),
                        "has forward = false, and a client never leads, so every call here fails with"
                                + " NotLeaderException. Call it on the leader");
            }
        }
        BatchHook hook = bean.batchHook();
        if (hook != null) {
            problems.warning(
                    MEMBERS_ONLY,
                    hook.where(),
                    "is an @ApplyBatch, which runs only on members. On a client, read the bean instead of a store"
                            + " that this method fills");
        }
    }
}
