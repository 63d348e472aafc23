package io.muster.runtimes.orders;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.util.UUID;

/** A row with a random key, so that a repeated step leaves two. It is not written before the flush. */
@Entity
@Table(name = "payments")
public class Payment {
    @Id
    private String id;

    @SuppressWarnings("UnusedVariable") // the persistence provider reads it
    private String purpose;

    protected Payment() {}

    Payment(String purpose) {
        this.id = UUID.randomUUID().toString();
        this.purpose = purpose;
    }
}
