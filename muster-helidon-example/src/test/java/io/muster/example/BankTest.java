package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A replicated bean is a plain class: its rules need no cluster. */
class BankTest {
    @Test
    void noAccountIsOpenedThatATransferCouldOverflow() {
        Bank bank = new Bank();
        bank.open("poor", 1);
        assertThrows(ArithmeticException.class, () -> bank.open("rich", Long.MAX_VALUE));
        assertEquals(Optional.empty(), bank.balance("rich"));
        assertEquals(1, bank.total());
    }
}
