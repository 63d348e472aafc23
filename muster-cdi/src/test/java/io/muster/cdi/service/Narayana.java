package io.muster.cdi.service;

import com.arjuna.ats.arjuna.common.CoreEnvironmentBeanException;
import com.arjuna.ats.arjuna.common.arjPropertyManager;
import com.arjuna.ats.internal.arjuna.objectstore.VolatileStore;
import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionManagerImple;
import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionSynchronizationRegistryImple;
import jakarta.annotation.Priority;
import jakarta.enterprise.inject.Produces;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InvocationContext;
import jakarta.transaction.Status;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import jakarta.transaction.TransactionSynchronizationRegistry;
import jakarta.transaction.Transactional;
import java.util.concurrent.Callable;

/** The beans of a real transaction manager, which opens no port and writes no file. */
class Narayana {
    static final TransactionManager MANAGER = configured();

    private static TransactionManager configured() {
        arjPropertyManager.getCoordinatorEnvironmentBean().setTransactionStatusManagerEnable(false);
        arjPropertyManager.getCoreEnvironmentBean().setProcessImplementation(() -> 1);
        arjPropertyManager.getObjectStoreEnvironmentBean().setObjectStoreType(VolatileStore.class.getName());
        try {
            arjPropertyManager.getCoreEnvironmentBean().setNodeIdentifier("test");
        } catch (CoreEnvironmentBeanException e) {
            throw new IllegalStateException(e);
        }
        return new TransactionManagerImple();
    }

    @Produces
    TransactionManager manager() {
        return MANAGER;
    }

    @Produces
    TransactionSynchronizationRegistry registry() {
        return new TransactionSynchronizationRegistryImple();
    }

    /** Runs work in a new transaction, which commits unless the work throws. */
    static <T> T inNew(Callable<T> work) throws Exception {
        return outside(() -> {
            MANAGER.begin();
            try {
                T result = work.call();
                MANAGER.commit();
                return result;
            } finally {
                if (MANAGER.getStatus() != Status.STATUS_NO_TRANSACTION) {
                    MANAGER.rollback();
                }
            }
        });
    }

    static <T> T outside(Callable<T> work) throws Exception {
        Transaction suspended = MANAGER.suspend();
        try {
            return work.call();
        } finally {
            if (suspended != null) {
                MANAGER.resume(suspended);
            }
        }
    }

    @Interceptor
    @Transactional
    @Priority(Interceptor.Priority.PLATFORM_BEFORE + 200)
    static class Required {
        @AroundInvoke
        Object around(InvocationContext call) throws Exception {
            return MANAGER.getTransaction() == null ? inNew(call::proceed) : call.proceed();
        }
    }

    @Interceptor
    @Transactional(Transactional.TxType.NOT_SUPPORTED)
    @Priority(Interceptor.Priority.PLATFORM_BEFORE + 200)
    static class NotSupported {
        @AroundInvoke
        Object around(InvocationContext call) throws Exception {
            return outside(call::proceed);
        }
    }
}
