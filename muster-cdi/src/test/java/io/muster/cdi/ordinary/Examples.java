package io.muster.cdi.ordinary;

import io.muster.cdi.ordinary.AccountBeans.AddressRepository;
import io.muster.cdi.ordinary.AccountBeans.Addresses;
import io.muster.cdi.ordinary.AccountBeans.Clocks;
import io.muster.cdi.ordinary.AccountBeans.Devices;
import io.muster.cdi.ordinary.AccountBeans.Invoices;
import io.muster.cdi.ordinary.AccountBeans.Nicknames;
import io.muster.cdi.ordinary.AccountBeans.NumberGenerator;
import io.muster.cdi.ordinary.AccountBeans.Permissions;
import io.muster.cdi.ordinary.AccountBeans.Plans;
import io.muster.cdi.ordinary.AccountBeans.Quotas;
import io.muster.cdi.ordinary.AccountBeans.Role;
import io.muster.cdi.ordinary.AccountBeans.Sessions;
import io.muster.cdi.ordinary.AccountBeans.Tokens;
import io.muster.cdi.ordinary.AccountBeans.Trials;
import io.muster.cdi.ordinary.AccountBeans.Users;
import io.muster.cdi.ordinary.OfficeBeans.Approvals;
import io.muster.cdi.ordinary.OfficeBeans.AuditTrail;
import io.muster.cdi.ordinary.OfficeBeans.Boards;
import io.muster.cdi.ordinary.OfficeBeans.Desks;
import io.muster.cdi.ordinary.OfficeBeans.Dispatcher;
import io.muster.cdi.ordinary.OfficeBeans.Helpdesk;
import io.muster.cdi.ordinary.OfficeBeans.Leaderboard;
import io.muster.cdi.ordinary.OfficeBeans.MailSpool;
import io.muster.cdi.ordinary.OfficeBeans.Minutes;
import io.muster.cdi.ordinary.OfficeBeans.Rules;
import io.muster.cdi.ordinary.OfficeBeans.Ticket;
import io.muster.cdi.ordinary.OfficeBeans.Timesheet;
import io.muster.cdi.ordinary.ShopBeans.Carts;
import io.muster.cdi.ordinary.ShopBeans.Checkout;
import io.muster.cdi.ordinary.ShopBeans.Drafts;
import io.muster.cdi.ordinary.ShopBeans.Inventory;
import io.muster.cdi.ordinary.ShopBeans.Loyalty;
import io.muster.cdi.ordinary.ShopBeans.Orders;
import io.muster.cdi.ordinary.ShopBeans.OutOfStockException;
import io.muster.cdi.ordinary.ShopBeans.PricingSettings;
import io.muster.cdi.ordinary.ShopBeans.Product;
import io.muster.cdi.ordinary.ShopBeans.Products;
import io.muster.cdi.ordinary.ShopBeans.Shipments;
import io.muster.cdi.ordinary.ShopBeans.TaxRates;
import io.muster.cdi.ordinary.ShopBeans.Vouchers;
import java.time.LocalDate;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Supplier;

/** Thirty beans, each with the calls of its users and with the message that its author gets, if any. */
final class Examples {
    private static final List<String> NAMES = List.of("ada", "bob", "cy", "dee", "eve", "fay");

    /** Random calls of a bean. */
    interface Calls<T> {
        Object make(T bean, String name, int digit) throws Exception;
    }

    /**
     * One bean.
     *
     * @param plain creates an instance without a container
     * @param others the further beans of its application
     * @param message the parts of the expected message; empty if the bean works as it is
     */
    record Example<T>(Class<T> type, Supplier<T> plain, Calls<T> calls, List<Class<?>> others, List<String> message) {
        Example<T> with(Class<?> other) {
            return new Example<>(type, plain, calls, List.of(other), message);
        }

        Example<T> told(String... parts) {
            return new Example<>(type, plain, calls, others, List.of(parts));
        }

        String result(T bean, Random random) {
            try {
                return String.valueOf(calls.make(bean, NAMES.get(random.nextInt(NAMES.size())), random.nextInt(10)));
            } catch (OutOfStockException e) {
                return e + ", missing " + e.getMissing();
            } catch (Exception e) {
                return e.toString();
            }
        }
    }

    static final List<Example<?>> ALL = List.of(
            of(
                    Inventory.class,
                    Inventory::new,
                    (bean, name, n) -> n % 2 == 0 ? bean.restock(name, n) : bean.reserve(name, n)),
            of(Products.class, Products::new, (bean, name, n) -> {
                if (n < 2) {
                    bean.delete(n + name.charAt(0) - 'a');
                }
                return bean.save(product(name)).getId() + " " + bean.findById(n).map(Product::getName);
            }),
            of(Drafts.class, Drafts::new, (bean, name, n) -> {
                        Product draft = product(name);
                        bean.persist(draft);
                        return draft.getId();
                    })
                    .told("MUSTER-1131 Drafts.persist", "Return the changed object"),
            of(Orders.class, Orders::new, (bean, name, n) -> bean.addLine(name, 100, n)),
            of(Loyalty.class, Loyalty::new, Loyalty::earn),
            of(Carts.class, Carts::new, (bean, name, n) -> {
                        bean.add(name, "item " + n);
                        return bean.getCart(name);
                    })
                    .told("MUSTER-1120 Carts.getCart", "Make it a @Write"),
            of(Checkout.class, Examples::checkout, (bean, name, n) -> bean.pay(n))
                    .with(PricingSettings.class),
            of(Vouchers.class, Vouchers::new, (bean, name, n) -> bean.issue(n))
                    .told("MUSTER-1121 Vouchers.issue", "Replayable.randomUUID()"),
            of(Shipments.class, Shipments::new, (bean, name, n) -> {
                        bean.ship(name);
                        return name;
                    })
                    .told("MUSTER-1601 Shipments.ship", "ApplyContext.publish"),
            of(TaxRates.class, Examples::taxRates, (bean, name, n) -> {
                bean.set(name, n);
                return bean.getRates();
            }),
            of(Users.class, Users::new, (bean, name, n) -> {
                bean.register(name, name + "@example.org");
                bean.setBlocked(name, n < 5);
                return bean.mayLogIn(name + "@example.org");
            }),
            of(Quotas.class, () -> new Quotas(new Plans()), (bean, name, n) -> {
                        if (n > 6) {
                            bean.upgrade(name.toUpperCase(Locale.ROOT), 2 * n);
                        }
                        return bean.acquire(name);
                    })
                    .with(Plans.class),
            of(Sessions.class, Sessions::new, (bean, name, n) -> bean.touch(name)),
            of(Tokens.class, Tokens::new, (bean, name, n) -> bean.renew(name))
                    .with(Clocks.class)
                    .told("MUSTER-1128 Tokens.renew", "Replayable.clock()"),
            of(Trials.class, Trials::new, Trials::start)
                    .told("MUSTER-1128 Trials.start", "Calendar.getInstance()", "Replayable.clock()"),
            of(Invoices.class, Invoices::new, (bean, name, n) -> bean.create(n))
                    .with(NumberGenerator.class)
                    .told("MUSTER-1128 Invoices.create", "NumberGenerator.last", "state field"),
            of(Addresses.class, Addresses::new, (bean, name, n) -> {
                        bean.add(name);
                        return bean.count();
                    })
                    .with(AddressRepository.class)
                    .told("MUSTER-1129 Addresses.count", "AddressRepository.addresses", "state field"),
            of(Nicknames.class, Nicknames::new, (bean, name, n) -> bean.claim(name))
                    .told("MUSTER-1128 Nicknames.claim", "Nicknames.TAKEN", "state field"),
            of(Permissions.class, Permissions::new, (bean, name, n) -> {
                bean.setFrozen(n == 9);
                bean.toggle(name, List.of(Role.values()).get(n % 3));
                return bean.missing(name);
            }),
            of(Devices.class, Devices::new, (bean, name, n) -> n < 7 ? bean.add(name, n < 3) : bean.trust(name))
                    .told("MUSTER-0661", "Devices.devices", "Remove a key before you change it"),
            of(Leaderboard.class, Leaderboard::new, (bean, name, n) -> {
                bean.score(name, n % 2);
                return bean.top(3);
            }),
            of(Helpdesk.class, Helpdesk::new, (bean, name, n) -> {
                bean.submit(new Ticket(name, n % 3));
                return n < 5 ? bean.next() : name;
            }),
            of(Dispatcher.class, Dispatcher::new, (bean, name, n) -> {
                bean.scaleTo(n == 9 ? 100 : 8);
                return bean.assign();
            }),
            of(Boards.class, Boards::new, (bean, name, n) -> bean.pin("board " + n % 2, new Ticket(name, n)))
                    .told("MUSTER-1210 Boards.pin", "Boards.boards", "implement Comparable"),
            of(AuditTrail.class, AuditTrail::new, (bean, name, n) -> bean.log(name))
                    .told("MUSTER-1121 AuditTrail.log", "Replayable."),
            of(Desks.class, Desks::new, (bean, name, n) -> bean.take(n, name)),
            of(Timesheet.class, Timesheet::new, (bean, name, n) -> {
                bean.book(LocalDate.of(2030, 1, 1 + n), name.length());
                return bean.total() + " " + bean.since(LocalDate.of(2030, 1, 5));
            }),
            of(Rules.class, Rules::new, (bean, name, n) -> bean.add(n)),
            of(Approvals.class, Approvals::new, (bean, name, n) -> {
                        bean.approve(name);
                        return name;
                    })
                    .with(MailSpool.class)
                    .told("MUSTER-1122 Approvals.approve", "MailSpool.send", "Do the I/O in the caller"),
            of(Minutes.class, Minutes::new, (bean, name, n) -> {
                bean.note(name, n == 0);
                return bean.all();
            }));

    private Examples() {}

    private static <T> Example<T> of(Class<T> type, Supplier<T> plain, Calls<T> calls) {
        return new Example<>(type, plain, calls, List.of(), List.of());
    }

    private static Product product(String name) {
        Product product = new Product();
        product.setName(name);
        return product;
    }

    @SuppressWarnings("UnnecessaryAssignment") // the plain instance has no container
    private static Checkout checkout() {
        Checkout checkout = new Checkout();
        checkout.settings = new PricingSettings();
        checkout.settings.discount = 10;
        return checkout;
    }

    private static TaxRates taxRates() {
        TaxRates rates = new TaxRates();
        rates.init();
        return rates;
    }
}
