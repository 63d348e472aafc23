package io.muster.apply.handler;

import io.muster.codec.RecentFailures;
import io.muster.inspect.Inspectable;
import io.muster.inspect.Rewindable;
import io.muster.release.ApplicationBuild;
import io.muster.release.ApplicationCode;
import io.muster.spi.CommandHandler;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a command handler can do beyond {@link CommandHandler}. The node learns of an ability only here, and
 * a {@link ForwardingHandler} passes the whole record on, so that a wrapper cannot lose one.
 *
 * @param code its part in releases, or null if it takes none
 * @param build the application's build, or null for a handler of Muster's own or of plain bytes
 * @param state the view of its state, which is empty if Muster does not know the state
 * @param past how its commands are listed and replayed on a copy
 * @param work the work that its writes start
 * @param failures the exceptions behind its latest results, or null if it keeps none
 * @param service the rules for its commands and results
 */
public record HandlerTraits(
        @Nullable ApplicationCode code,
        @Nullable ApplicationBuild build,
        Inspectable state,
        Rewindable past,
        WorkSource work,
        @Nullable RecentFailures failures,
        ServiceRules service) {

    /** The traits of a handler that declares none, such as an application's handler of plain bytes. */
    public static final HandlerTraits NONE =
            new HandlerTraits(null, null, Inspectable.NONE, Rewindable.NONE, WorkSource.NONE, null, ServiceRules.NONE);

    /** A command handler that declares its traits. */
    public interface Provider extends CommandHandler {
        /** Returns the traits, which never change. Any thread may call this. */
        HandlerTraits traits();
    }

    /** Returns the traits of any handler. */
    public static HandlerTraits of(CommandHandler handler) {
        return handler instanceof Provider provider ? provider.traits() : NONE;
    }

    /** Returns a copy with another code and build. */
    public HandlerTraits with(@Nullable ApplicationCode newCode, @Nullable ApplicationBuild newBuild) {
        return new HandlerTraits(newCode, newBuild, state, past, work, failures, service);
    }

    /** Returns a copy with another past. */
    public HandlerTraits with(Rewindable newPast) {
        return new HandlerTraits(code, build, state, newPast, work, failures, service);
    }

    /** Returns a copy with another source of work. */
    public HandlerTraits with(WorkSource newWork) {
        return new HandlerTraits(code, build, state, past, newWork, failures, service);
    }

    /** Returns a copy with other rules. */
    public HandlerTraits with(ServiceRules newService) {
        return new HandlerTraits(code, build, state, past, work, failures, newService);
    }
}
