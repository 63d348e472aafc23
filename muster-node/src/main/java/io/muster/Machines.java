package io.muster;

import io.muster.codes.DeploymentErrors;
import io.muster.spi.CommandHandler;
import io.muster.spi.NodeFactory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The state machines given to a builder, validated together and converted to command handlers.
 *
 * @param groups handler of each group by name
 * @param kinds the handler factory for each kind of group created at run time
 */
record Machines(Map<String, CommandHandler> groups, Map<String, Supplier<CommandHandler>> kinds) {
    /** The reserved name of the internal Raft group that records which groups were created at run time. */
    private static final String RESERVED = "muster-groups";

    /**
     * Validates the application's state machines, and wraps each in a {@code CommandHandler} that applies encoded
     * commands to it.
     *
     * @param groups the {@code StateMachine} or {@code CommandHandler} of each Raft group, by group name
     * @param kinds the state machine factories for groups created at run time, by type name; each is called once here
     *     for validation
     * @throws DeploymentRejectedException with a list of all problems
     */
    static Machines of(Map<String, Object> groups, Map<String, Supplier<? extends StateMachine<?, ?>>> kinds) {
        NodeFactory factory = NodeFactory.installed();
        List<String> problems = new ArrayList<>();
        Map<String, CommandHandler> handlers = new LinkedHashMap<>();
        groups.forEach((name, state) -> add(factory, name, state, handlers, problems));
        Map<String, CommandHandler> samples = new TreeMap<>();
        Map<String, Supplier<CommandHandler>> factories = new TreeMap<>();
        kinds.forEach((name, machine) -> {
            add(factory, name, machine.get(), samples, problems);
            factories.put(name, () -> factory.typed(machine.get()));
        });
        if (!problems.isEmpty()) {
            throw new DeploymentRejectedException(problems);
        }
        samples.forEach(MusterNode::warnIfUnsavable);
        return new Machines(handlers, factories);
    }

    /**
     * Returns the state machines of the application followed by those of the given built-in services, by Raft group
     * name. If the application has no group, a stateless default group comes first.
     */
    Map<String, CommandHandler> with(Map<String, CommandHandler> services) {
        Map<String, CommandHandler> all = new LinkedHashMap<>(groups);
        if (all.isEmpty()) {
            all.put(MusterNode.DEFAULT_GROUP, CommandHandler.NONE);
        }
        services.forEach((name, handler) -> {
            if (all.putIfAbsent(name, handler) != null) {
                throw new DeploymentRejectedException(List.of(DeploymentErrors.GROUP_NAME + " group '" + name
                        + "': a service needs this name; rename the group"));
            }
        });
        return all;
    }

    private static void add(
            NodeFactory factory,
            String name,
            Object state,
            Map<String, CommandHandler> handlers,
            List<String> problems) {
        if (!name.matches(MusterNode.GROUP_NAME) || name.equals(RESERVED)) {
            problems.add(DeploymentErrors.GROUP_NAME + " group '" + name + "': the name must match "
                    + MusterNode.GROUP_NAME + " and must not be " + RESERVED);
        }
        try {
            handlers.put(name, state instanceof StateMachine<?, ?> m ? factory.typed(m) : (CommandHandler) state);
        } catch (IllegalArgumentException e) {
            problems.add(DeploymentErrors.SIGNATURE_NOT_ENCODABLE + " group '" + name + "': " + e.getMessage());
        }
    }
}
