package io.muster.cdi.extension.routing;

import io.muster.MusterNode;
import io.muster.NotReadyException;
import io.muster.bytecode.Classes;
import io.muster.options.RequestWrites;
import io.muster.read.ClientSession;
import io.muster.read.SessionToken;
import jakarta.enterprise.context.spi.Context;
import jakarta.enterprise.context.spi.Contextual;
import jakarta.enterprise.context.spi.CreationalContext;
import jakarta.enterprise.inject.spi.BeanManager;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The injectable {@link ClientSession}, which delegates each call to the session of the current request. All callers
 * outside requests share one session.
 */
public final class CallerSessions implements ClientSession, RequestSession {
    /** What Muster keeps in the context of a request. */
    public static class Request {
        private final ClientSession session = ClientSession.begin();
        private final RequestWrites writes = new RequestWrites();
    }

    /** Stores a request's state in the request context without being a bean. */
    private static final class OfRequest implements Contextual<Request> {
        @Override
        public Request create(CreationalContext<Request> context) {
            return new Request();
        }

        @Override
        public void destroy(Request request, CreationalContext<Request> context) {
            context.release();
        }
    }

    private final Contextual<? extends Request> ofRequest;
    private final ClientSession shared = ClientSession.begin();
    private final BeanManager container;
    private final RequestContexts requests;
    private final Supplier<MusterNode> node;
    private final Supplier<@Nullable RequestWrites> finder = this::writes;

    /** Returns a holder of the request's session for containers whose contexts accept any contextual. */
    public static Contextual<Request> withoutBean() {
        return new OfRequest();
    }

    public CallerSessions(BeanManager container, Contextual<? extends Request> ofRequest, Supplier<MusterNode> node) {
        this.ofRequest = ofRequest;
        this.container = container;
        this.requests = new RequestContexts(container);
        this.node = node;
    }

    /** The session of the calling thread. */
    public ClientSession current() {
        ClientSession own = own();
        return own == null ? shared : own;
    }

    /** Forgets the tokens of the shared session and of the current request, because their cluster was replaced. */
    public void clear() {
        List.of(shared, current()).forEach(session -> session.tokens().forEach(token -> session.forget(token.group())));
    }

    private @Nullable ClientSession own() {
        Context request = requests.current();
        return request == null ? null : state(request).session;
    }

    private Request state(Context request) {
        return in(request, ofRequest);
    }

    @Override
    public @Nullable RequestWrites writes() {
        Context request = requests.current();
        return request == null ? null : state(request).writes;
    }

    /** Makes the calls of beans and services look for their request. An application without REST saves that time. */
    public void start() {
        if (Classes.load("jakarta.ws.rs.Path", CallerSessions.class).isPresent()) {
            RequestWrites.register(finder);
        }
    }

    /** Stops looking for requests in the container. */
    public void stop() {
        RequestWrites.unregister(finder);
    }

    private <T> T in(Context request, Contextual<T> holder) {
        T known = request.get(holder);
        return known == null ? request.get(holder, container.createCreationalContext(holder)) : known;
    }

    @Override
    public ClientSession resume(String text) {
        ClientSession own = own();
        ClientSession resumed = ClientSession.begin();
        resumed.join(text);
        if (!resumed.tokens().isEmpty()) {
            check(resumed);
            if (own == null) {
                throw new IllegalStateException("no request is active, and the session shared outside"
                        + " requests cannot accept a token. Put @ActivateRequestContext on the method");
            }
            resumed.tokens().forEach(own::saw);
        }
        return own == null ? resumed : own;
    }

    private void check(ClientSession resumed) {
        MusterNode running;
        try {
            running = node.get();
        } catch (NotReadyException later) {
            // Skip the check. A later read reports the failure, and a request without reads does not use the tokens.
            return;
        }
        for (SessionToken token : resumed.tokens()) {
            // Keep the token of an unknown group unchecked: the group may run on members with a newer version.
            if (running.groups().contains(token.group())) {
                // This throws if the token belongs to another cluster.
                running.group(token.group()).in(resumed);
            }
        }
    }

    @Override
    public Optional<SessionToken> token(String group) {
        return current().token(group);
    }

    @Override
    public List<SessionToken> tokens() {
        return current().tokens();
    }

    @Override
    public void saw(SessionToken token) {
        resume(token.text());
    }

    @Override
    public void forget(String group) {
        current().forget(group);
    }

    @Override
    public void forget(SessionToken token) {
        current().forget(token);
    }

    @Override
    public void join(String text) {
        resume(text);
    }
}
