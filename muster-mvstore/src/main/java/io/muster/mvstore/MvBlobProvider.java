package io.muster.mvstore;

import io.muster.spi.BlobStore;
import java.nio.file.Path;

/** Provides the store for {@code muster.workflow.store=mvstore}. */
public final class MvBlobProvider implements BlobStore.Provider {
    /** Called by {@link java.util.ServiceLoader}. */
    public MvBlobProvider() {}

    @Override
    public String name() {
        return "mvstore";
    }

    @Override
    public BlobStore open(Path directory) {
        return MvBlobs.open(directory);
    }
}
