package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.cdi.Workflow;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.Workflows;
import io.muster.testing.MusterTest;
import io.muster.testing.Sim;
import jakarta.enterprise.inject.Produces;
import jakarta.transaction.TransactionSynchronizationRegistry;
import jakarta.transaction.UserTransaction;
import java.lang.reflect.Proxy;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The transaction manager fails each call, as Narayana does in a JVM in which Quarkus has disabled JNDI. */
@MusterTest(
        nodes = 1,
        beans = {BrokenTransactionsTest.Echo.class, BrokenTransactionsTest.Manager.class},
        config = "muster.shards=1")
class BrokenTransactionsTest {
    @Workflow
    static class Echo implements WorkflowCode<String, String> {
        @Override
        public String run(String text, WorkflowContext wf) {
            return text;
        }
    }

    static class Manager {
        @Produces
        TransactionSynchronizationRegistry registry() {
            return failing(TransactionSynchronizationRegistry.class);
        }

        @Produces
        UserTransaction control() {
            return failing(UserTransaction.class);
        }

        private static <T> T failing(Class<T> type) {
            return type.cast(Proxy.newProxyInstance(
                    type.getClassLoader(), new Class<?>[] {type}, (proxy, method, given) -> {
                        if (method.getDeclaringClass() == Object.class) {
                            return method.invoke(type, given);
                        }
                        throw new IllegalStateException("JNDI has been disabled");
                    }));
        }
    }

    @Test
    void theCheckForAnOpenTransactionDoesNotFailAStart(Sim sim) throws Exception {
        assertEquals(
                "a", sim.bean("n1", Workflows.class).start(Echo.class, "e", "a").join(Duration.ofSeconds(10)));
    }
}
