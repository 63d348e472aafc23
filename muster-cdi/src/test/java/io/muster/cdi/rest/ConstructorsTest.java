package io.muster.cdi.rest;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Application servers reject a provider or resource that has no public constructor without parameters. */
class ConstructorsTest {
    @ParameterizedTest
    @ValueSource(
            classes = {MusterExceptionMapper.class, ManagementResource.class, SessionFilter.class, StatusResource.class
            })
    void restRuntimeCanInstantiate(Class<?> type) throws ReflectiveOperationException {
        assertInstanceOf(type, type.getConstructor().newInstance());
    }
}
