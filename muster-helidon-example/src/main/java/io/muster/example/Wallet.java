package io.muster.example;

import io.muster.service.entity.Rpc;
import java.util.List;

/** A wallet: an entity with a balance in cents. */
public interface Wallet {
    /** Adds money, and returns the new balance. */
    @Rpc(persisted = true)
    long deposit(long cents, String ref);

    /** Moves money to another wallet, and returns the new balance of this one. */
    @Rpc(persisted = true)
    long transfer(String to, long cents, String ref) throws TooLittleException;

    /** Returns the state, and the node that runs the wallet. */
    @Rpc
    Statement statement();

    /** The balance, the number of deposits, and the references of the latest ones. */
    record State(long balance, long count, List<String> refs) {}

    /** The state of a wallet as one node has read it. */
    record Statement(State state, String node) {}

    /** Thrown when a transfer exceeds the balance. The method declares it, so it is a reply and is not retried. */
    class TooLittleException extends Exception {
        private static final long serialVersionUID = 1L;

        /** Creates the exception. */
        public TooLittleException(String message) {
            super(message);
        }
    }
}
