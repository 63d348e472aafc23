package io.muster.service.collection.internal;

import io.muster.ServiceException;
import io.muster.WriteOptions;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.ServiceQuery;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Checks that this node's ticket has the claims that a restricted collection requires. Replicas may disagree about a
 * ticket, so the state machine checks only the claims that this class adds to a command.
 */
record ClaimGuard(
        ServiceGroup<DataCommand, DataReply> group,
        Restrictions restrictions,
        Supplier<Map<String, List<String>>> ownClaims,
        ServiceQuery<String, Restrictions.Rule> rules) {
    private static final int ATTEMPTS_MAX = Restrictions.CLAIMS_MAX + 2;

    ClaimGuard(
            ServiceGroup<DataCommand, DataReply> group,
            Restrictions restrictions,
            Supplier<Map<String, List<String>>> ownClaims) {
        this(
                group,
                restrictions,
                ownClaims,
                ServiceQuery.declare(
                        group,
                        "claims",
                        String.class,
                        Restrictions.Rule.class,
                        name -> new Restrictions.Rule(restrictions.of(name))));
    }

    /** Updates a client's list of the claims that a collection requires, if the leader answers. */
    void refresh(String name) {
        rules.peek(name).ifPresent(rule -> restrictions.remember(name, rule.claims()));
    }

    /**
     * Throws if this node lacks a claim that the collection requires according to the local replica. A client checks
     * against the claims that the leader last reported.
     */
    void check(String name) {
        require(name, restrictions.of(name));
    }

    private boolean has(Restrictions.Claim claim) {
        return ownClaims.get().getOrDefault(claim.name(), List.of()).contains(claim.value());
    }

    /** Throws unless this node has all of the claims. */
    void require(String name, List<Restrictions.Claim> claims) {
        for (Restrictions.Claim claim : claims) {
            if (!has(claim)) {
                throw new ServiceException(
                        ServiceCodes.RESTRICTED,
                        ServiceException.Reason.MISUSE,
                        "'" + name + "' requires the claim " + claim.name() + "=" + claim.value() + ", and node '"
                                + group.node().id()
                                + "' has no valid ticket with it: call another node, or give this one such a ticket");
            }
        }
    }

    List<Restrictions.Claim> current(String name) {
        List<Restrictions.Claim> claims = rules.get(name).claims();
        if (group.onClient()) {
            restrictions.remember(name, claims);
        }
        return claims;
    }

    void restrict(String name, Restrictions.Claim claim) {
        require(name, List.of(claim));
        if (write(new DataCommand.Restrict(name, claim), group.options()) instanceof DataReply.Unchanged) {
            throw new ServiceException(
                    ServiceCodes.TOO_MANY_RESTRICTIONS,
                    ServiceException.Reason.CONFLICT,
                    "'" + name + "' cannot be restricted further: at most " + Restrictions.NAMES_MAX
                            + " names can require " + Restrictions.CLAIMS_MAX + " claims each; call unrestrict first");
        }
    }

    /**
     * Writes a command with the claims that its collection requires. Retries if this node's list of them was outdated.
     */
    DataReply write(DataCommand.Named command, WriteOptions first) {
        String name = command.name();
        WriteOptions options = first;
        List<Restrictions.Claim> claims = restrictions.of(name);
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            if (attempt > 0 || (!claims.isEmpty() && !claims.stream().allMatch(this::has))) {
                claims = current(name);
                require(name, claims);
            }
            DataReply reply =
                    group.call(claims.isEmpty() ? command : new DataCommand.WithClaims(command, claims), options);
            if (!(reply instanceof DataReply.Restricted)) {
                return reply;
            }
            options = withNextKey(options);
        }
        throw new ServiceException(
                ServiceCodes.UPDATE_CONTENDED,
                ServiceException.Reason.UNAVAILABLE,
                "the restrictions of '" + name + "' changed during each attempt, and nothing was written: retry");
    }

    /**
     * Derives a new idempotency key for a retry, because the refusal is stored under the old key. A caller that repeats
     * the write gets the same refusal, and therefore derives the same new key.
     */
    private static WriteOptions withNextKey(WriteOptions options) {
        String key = options.idempotencyKey();
        if (key == null) {
            return options;
        }
        Bytes hash = Bytes.of(key.getBytes(StandardCharsets.UTF_8)).hash();
        return options.withIdempotencyKey("muster-claims-" + HexFormat.of().formatHex(hash.array()));
    }
}
