package io.muster.service.entity.internal;

import io.muster.Host;
import io.muster.Outcome;
import io.muster.RequestException;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.question.Asked;
import io.muster.service.entity.MailboxFullException;
import io.muster.service.entity.internal.inbox.Address;
import io.muster.service.entity.internal.inbox.InboxCommand;
import io.muster.service.entity.internal.inbox.Inboxes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Waits;
import io.muster.service.sharding.internal.PartClient;
import io.muster.service.sharding.internal.ShardId;
import java.lang.reflect.UndeclaredThrowableException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** Sends best-effort calls to the leaders of shards. A call is sent again only if it certainly has not run. */
final class DirectClient {
    private static final Duration RETRY_AFTER = Duration.ofMillis(50);

    private final PartClient<Inboxes, InboxCommand, Inboxes.Receipt> shards;
    private final Host host;

    DirectClient(PartClient<Inboxes, InboxCommand, Inboxes.Receipt> shards) {
        this.shards = shards;
        this.host = shards.node().host();
    }

    @Nullable
    Object call(ShardId shard, InboxCommand.Call call, RpcMethod method, boolean tell, Duration timeout)
            throws Throwable {
        long deadline = Waits.deadline(host, timeout);
        shards.verify(shard.group());
        while (true) {
            Duration left = Waits.max(Waits.left(host, deadline), RETRY_AFTER);
            String node = shards.leader(shard).orElse(null);
            DirectResponse response = node == null
                    ? new DirectResponse.Refused("its shard has no leader")
                    : send(node, call.to(), new DirectRequest.Invoke(shard, call, tell, left.toMillis()), left);
            if (!(response instanceof DirectResponse.Refused refused)) {
                return tell && response instanceof DirectResponse.Returned
                        ? null
                        : result(response, new Target(Objects.requireNonNull(node), shard, call.to(), method, timeout));
            }
            if (Waits.left(host, deadline).compareTo(RETRY_AFTER) <= 0) {
                throw new ServiceException(
                        ServiceCodes.CALL_NOT_DELIVERED,
                        ServiceException.Reason.UNAVAILABLE,
                        call.to() + " was not called within " + timeout + ", because " + refused.reason()
                                + ": try again");
            }
            if (!pause()) {
                throw new ServiceException(
                        ServiceCodes.CALL_NOT_DELIVERED,
                        ServiceException.Reason.UNAVAILABLE,
                        call.to() + " was not called, because the caller was interrupted");
            }
        }
    }

    private boolean pause() {
        try {
            host.sleep(RETRY_AFTER);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private record Target(String node, ShardId shard, Address address, RpcMethod method, Duration timeout) {}

    private @Nullable Object result(DirectResponse response, Target target) throws Throwable {
        return switch (response) {
            case DirectResponse.Returned returned -> target.method().decodeResult(returned.value());
            case DirectResponse.Page page -> new Pages(target, page).stream();
            case DirectResponse.Threw threw -> throw target.method().decodeFailure(threw.failure());
            case DirectResponse.MailboxFull _ ->
                throw new MailboxFullException(target.address().toString());
            case DirectResponse.NotKnown _ ->
                throw EntityRegistry.unknown(
                        target.node(),
                        "the method '" + target.method().name() + "' of '"
                                + target.address().type() + "'");
            default -> throw broken(target, "the shard of " + target.address() + " moved");
        };
    }

    private static ServiceException broken(Target target, String event) {
        return new ServiceException(
                ServiceCodes.NO_REPLY,
                ServiceException.Reason.UNKNOWN,
                event + " during " + target.method().name() + ", which may have run: call it again if that is safe");
    }

    private DirectResponse send(String node, Address to, DirectRequest request, Duration limit) {
        EntityRun turn = request instanceof DirectRequest.Invoke invoke && invoke.tell() ? null : EntityRun.current();
        try {
            return turn == null ? sendPlain(node, request, limit) : sendNested(node, to, request, limit, turn);
        } catch (NestedWait.CycleException e) {
            throw e.failure();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ServiceException(
                    ServiceCodes.NO_REPLY,
                    ServiceException.Reason.UNKNOWN,
                    "the caller of an entity was interrupted; the method may have run");
        } catch (RequestException e) {
            if (e.outcome() == Outcome.DEFINITE && e.retryable()) {
                return new DirectResponse.Refused("node '" + node + "' is " + e.reason());
            }
            throw e;
        }
    }

    private DirectResponse sendPlain(String node, DirectRequest request, Duration limit) throws InterruptedException {
        Asked<DirectResponse> answer = DirectRequest.QUESTION.ask(shards.node().requests(), node, request, limit);
        return response(answer, limit.plus(Driver.IDLE)).orElseThrow(() -> noResponse(node));
    }

    private DirectResponse sendNested(String node, Address to, DirectRequest request, Duration limit, EntityRun turn)
            throws InterruptedException, NestedWait.CycleException {
        String id = turn.newId();
        var answer = NestedRequest.SEND.ask(shards.node().requests(), node, new NestedRequest.Send(id, request), limit);
        NestedWait wait = new NestedWait(shards, turn, new NestedRequest.Call(request.shard(), to, id, false));
        DirectResponse response = wait.await(limit.plus(Driver.IDLE), pause -> response(answer, pause))
                .orElseThrow(() -> noResponse(node));
        if (response instanceof DirectResponse.Withdrawn) {
            wait.failIfWithdrawnHere();
        }
        return response;
    }

    private Optional<DirectResponse> response(Asked<DirectResponse> asked, Duration limit) throws InterruptedException {
        return Waits.done(host, asked.response(), limit)
                ? Optional.of(asked.now().orThrow())
                : Optional.empty();
    }

    private static RequestException noResponse(String node) {
        return new RequestException(RequestException.Reason.NO_RESPONSE, "node '" + node + "' did not answer");
    }

    /** The caller's end of a stream. */
    private final class Pages implements Iterator<@Nullable Object> {
        private final Target target;
        private DirectResponse.Page page;
        private int next;

        Pages(Target target, DirectResponse.Page first) {
            this.target = target;
            this.page = first;
        }

        Stream<?> stream() {
            return StreamSupport.stream(Spliterators.spliteratorUnknownSize(this, Spliterator.ORDERED), false)
                    .onClose(this::close);
        }

        private DirectRequest pull(boolean close) {
            return new DirectRequest.Pull(target.shard(), page.token(), page.stream(), close);
        }

        @Override
        public boolean hasNext() {
            while (next == page.elements().size() && page.stream() != 0) {
                DirectRequest request = pull(false);
                // Clears the page's token before the request, so that if the response is lost, the stream fails instead
                // of skipping a page.
                page = new DirectResponse.Page(0, page.stream(), List.of());
                next = 0;
                DirectResponse response = send(target.node(), target.address(), request, target.timeout());
                if (response instanceof DirectResponse.Threw threw) {
                    Throwable thrown = target.method().decodeFailure(threw.failure());
                    throw thrown instanceof RuntimeException unchecked
                            ? unchecked
                            : new UndeclaredThrowableException(thrown);
                }
                if (!(response instanceof DirectResponse.Page more)) {
                    throw broken(
                            target, "the shard of " + target.address() + " moved, or the stream was idle for 30 s,");
                }
                page = more;
            }
            return next < page.elements().size();
        }

        @Override
        public @Nullable Object next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            return target.method().decodeResult(page.elements().get(next++));
        }

        /** Ignores the reply, because the leader closes an idle stream by itself. */
        private void close() {
            if (page.stream() != 0) {
                DirectRequest.QUESTION.ask(shards.node().requests(), target.node(), pull(true), target.timeout());
            }
        }
    }
}
