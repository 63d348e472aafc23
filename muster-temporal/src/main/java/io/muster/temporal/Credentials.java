package io.muster.temporal;

import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.muster.ConfigKeys;
import io.muster.MusterConfig;
import io.muster.ServiceException;
import io.muster.service.workflow.internal.Fault;
import io.temporal.serviceclient.WorkflowServiceStubsOptions;
import java.io.File;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** Applies the keys for TLS and the API key to the connection. No message contains the API key. */
final class Credentials {
    private static final String TLS = "muster.temporal.tls";
    private static final String CA = "muster.temporal.tls-ca";
    private static final String CERTIFICATE = "muster.temporal.tls-certificate";
    private static final String KEY = "muster.temporal.tls-key";
    private static final String API_KEY = "muster.temporal.api-key";

    private final MusterConfig config;

    Credentials(MusterConfig config) {
        this.config = config;
    }

    private Optional<String> text(String key) {
        return config.text(ConfigKeys.named(key));
    }

    void applyTo(WorkflowServiceStubsOptions.Builder options) {
        Optional<String> needsTls = Stream.of(API_KEY, CA, CERTIFICATE, KEY)
                .filter(key -> text(key).isPresent())
                .findFirst();
        if (needsTls.isPresent() && text(TLS).equals(Optional.of("false"))) {
            throw refusal(needsTls.get() + " needs TLS, but " + TLS + " is false: remove one of them");
        }
        if (needsTls.isPresent() || text(TLS).equals(Optional.of("true"))) {
            options.setEnableHttps(true);
        }
        if (Stream.of(CA, CERTIFICATE, KEY).anyMatch(key -> text(key).isPresent())) {
            applyFiles(options);
        }
        text(API_KEY).map(String::strip).ifPresent(key -> {
            // gRPC would log the value of a header that it cannot send.
            if (!key.matches("\\p{Graph}+")) {
                throw refusal(API_KEY + " has a space or a character outside ASCII: copy the key again");
            }
            options.addApiKey(() -> key);
        });
    }

    private void applyFiles(WorkflowServiceStubsOptions.Builder options) {
        if (text(CERTIFICATE).isPresent() != text(KEY).isPresent()) {
            throw refusal(CERTIFICATE + " and " + KEY + " belong together: set both or neither");
        }
        try {
            SslContextBuilder context = GrpcSslContexts.forClient();
            text(CA).ifPresent(file -> context.trustManager(new File(file)));
            text(CERTIFICATE)
                    .ifPresent(file -> context.keyManager(
                            new File(file), new File(text(KEY).orElseThrow())));
            options.setSslContext(context.build());
        } catch (IllegalArgumentException | SSLException e) {
            throw refusal("a file of " + CA + ", " + CERTIFICATE + " or " + KEY + " cannot be used ("
                    + Fault.of(e).message() + "): give readable PEM files, with the key as unencrypted PKCS #8");
        }
    }

    private static ServiceException refusal(String text) {
        return new ServiceException("MUSTER-0900", ServiceException.Reason.MISUSE, text);
    }
}
