package io.muster.bench.compare;

/** A mutable value of the typical state. */
final class Account {
    String owner = "";
    long balance;

    static Account of(String owner, long balance) {
        Account account = new Account();
        account.owner = owner;
        account.balance = balance;
        return account;
    }

    Payment book(Payment payment) {
        balance += payment.cents();
        return new Payment(payment.account(), balance, payment.reference(), payment.text());
    }
}
