package io.muster.example;

import java.sql.SQLException;

/** The activities of an order that concern its money. {@link PaymentsExtension} selects the implementation. */
public interface Payments {
    /** Charges the customer. */
    void charge(long cents) throws SQLException;

    /** Returns what was charged, if anything. */
    void refund(long cents) throws SQLException;
}
