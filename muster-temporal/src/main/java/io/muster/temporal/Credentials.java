package io.muster.temporal;

import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.muster.MusterConfig;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.service.workflow.internal.Fault;
import io.muster.spi.ConfigKey;
import io.temporal.serviceclient.WorkflowServiceStubsOptions;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** Applies the keys for TLS and the API key to the connection. No message contains the API key. */
final class Credentials {

    private final MusterConfig config;

    Credentials(MusterConfig config) {
        this.config = config;
    }

    void applyTo(WorkflowServiceStubsOptions.Builder options) {
        Optional<String> needsTls = Stream.of(
                        TemporalKeys.API_KEY, TemporalKeys.TLS_CA, TemporalKeys.TLS_CERTIFICATE, TemporalKeys.TLS_KEY)
                .filter(key -> config.get(key).isPresent())
                .map(ConfigKey::name)
                .findFirst();
        if (needsTls.isPresent() && !config.get(TemporalKeys.TLS).orElse(true)) {
            throw refusal(
                    needsTls.get() + " needs TLS, but " + TemporalKeys.TLS.name() + " is false: remove one of them");
        }
        if (needsTls.isPresent() || config.get(TemporalKeys.TLS).orElse(false)) {
            options.setEnableHttps(true);
        }
        if (Stream.of(TemporalKeys.TLS_CA, TemporalKeys.TLS_CERTIFICATE, TemporalKeys.TLS_KEY)
                .anyMatch(key -> config.get(key).isPresent())) {
            applyFiles(options);
        }
        config.get(TemporalKeys.API_KEY).map(String::strip).ifPresent(key -> {
            // gRPC would log the value of a header that it cannot send.
            if (!key.matches("\\p{Graph}+")) {
                throw refusal(
                        TemporalKeys.API_KEY.name() + " has a space or a character outside ASCII: copy the key again");
            }
            options.addApiKey(() -> key);
        });
    }

    private void applyFiles(WorkflowServiceStubsOptions.Builder options) {
        if (config.get(TemporalKeys.TLS_CERTIFICATE).isPresent()
                != config.get(TemporalKeys.TLS_KEY).isPresent()) {
            throw refusal(TemporalKeys.TLS_CERTIFICATE.name() + " and " + TemporalKeys.TLS_KEY.name()
                    + " belong together: set both or neither");
        }
        try {
            SslContextBuilder context = GrpcSslContexts.forClient();
            config.get(TemporalKeys.TLS_CA).ifPresent(file -> context.trustManager(file.toFile()));
            config.get(TemporalKeys.TLS_CERTIFICATE)
                    .ifPresent(file -> context.keyManager(
                            file.toFile(),
                            config.get(TemporalKeys.TLS_KEY).orElseThrow().toFile()));
            options.setSslContext(context.build());
        } catch (IllegalArgumentException | SSLException e) {
            throw refusal("a file of " + TemporalKeys.TLS_CA.name() + ", " + TemporalKeys.TLS_CERTIFICATE.name()
                    + " or " + TemporalKeys.TLS_KEY.name() + " cannot be used ("
                    + Fault.of(e).message() + "): give readable PEM files, with the key as unencrypted PKCS #8");
        }
    }

    private static ServiceException refusal(String text) {
        return new ServiceException(ServiceCodes.TEMPORAL_CREDENTIALS, ServiceException.Reason.MISUSE, text);
    }
}
