package io.muster.example;

import io.muster.MusterConfig;
import io.muster.cdi.ClusterEntity;
import io.muster.service.entity.Entities;
import io.muster.service.entity.EntityContext;
import jakarta.inject.Inject;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** One wallet. Its state is saved with the result of each call, so it has no fields of its own. */
@ClusterEntity(name = "wallet")
public class WalletEntity implements Wallet {
    private static final int REFS_KEPT = 1000;

    private final EntityContext self;
    private final Entities<Wallet> wallets;
    private final Sink sink;
    private final String node;

    /** Creates the instance of one wallet. */
    @Inject
    public WalletEntity(EntityContext self, Entities<Wallet> wallets, Sink sink, MusterConfig config) {
        this.self = self;
        this.wallets = wallets;
        this.sink = sink;
        this.node = config.node().id();
    }

    private State state() {
        return self.state(State.class).orElse(new State(0, 0, List.of()));
    }

    @Override
    public long deposit(long cents, String ref) {
        State state = state();
        long balance = Math.addExact(state.balance(), cents);
        int status = sink.send(new Sink.Effect("deposit", self.id(), self.token(), ref, self.delivery(), cents));
        if (status != Sink.TAKEN) {
            throw new IllegalStateException("the sink answered " + status);
        }
        List<String> refs = new ArrayList<>(state.refs());
        refs.add(ref);
        self.save(new State(
                balance, state.count() + 1, refs.subList(Math.max(0, refs.size() - REFS_KEPT), refs.size())));
        return balance;
    }

    @Override
    public long transfer(String to, long cents, String ref) throws TooLittleException {
        State state = state();
        if (state.balance() < cents) {
            throw new TooLittleException("the wallet has " + state.balance() + " cents, not " + cents);
        }
        // The new state and the tell are committed together.
        self.save(new State(state.balance() - cents, state.count(), state.refs()));
        wallets.ref(to).tell(other -> other.deposit(cents, ref));
        return state.balance() - cents;
    }

    @Override
    public Statement statement() {
        return new Statement(state(), node);
    }
}
