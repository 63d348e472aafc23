package io.muster.cdi.extension.routing;

import io.muster.MusterNode;
import io.muster.NotReadyException;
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
    /** Lives in the request context without being a bean. */
    private static final class OfRequest implements Contextual<ClientSession> {
        @Override
        public ClientSession create(CreationalContext<ClientSession> context) {
            return ClientSession.begin();
        }

        @Override
        public void destroy(ClientSession session, CreationalContext<ClientSession> context) {
            context.release();
        }
    }

    private final OfRequest ofRequest = new OfRequest();
    private final ClientSession shared = ClientSession.begin();
    private final BeanManager container;
    private final RequestContexts requests;
    private final Supplier<MusterNode> node;

    public CallerSessions(BeanManager container, Supplier<MusterNode> node) {
        this.container = container;
        this.requests = new RequestContexts(container);
        this.node = node;
    }

    /** The session of the calling thread. */
    public ClientSession current() {
        ClientSession own = own();
        return own == null ? shared : own;
    }

    private @Nullable ClientSession own() {
        Context request = requests.current();
        if (request == null) {
            return null;
        }
        ClientSession known = request.get(ofRequest);
        return known == null ? request.get(ofRequest, container.createCreationalContext(ofRequest)) : known;
    }

    @Override
    public ClientSession resume(String text) {
        ClientSession own = own();
        ClientSession brought = ClientSession.begin();
        brought.join(text);
        if (!brought.tokens().isEmpty()) {
            check(brought);
            if (own == null) {
                throw new IllegalStateException("no request is active, and the session shared outside"
                        + " requests cannot accept a token. Put @ActivateRequestContext on the method");
            }
            brought.tokens().forEach(own::saw);
        }
        return own == null ? brought : own;
    }

    private void check(ClientSession brought) {
        MusterNode running;
        try {
            running = node.get();
        } catch (NotReadyException later) {
            // whoever reads will be told; a request that does not read has nothing to fear from a position
            return;
        }
        for (SessionToken token : brought.tokens()) {
            // one that this node does not have may run on members with a newer version: its position is carried along
            if (running.groups().contains(token.group())) {
                // looks whether it is of this cluster
                running.group(token.group()).in(brought);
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
