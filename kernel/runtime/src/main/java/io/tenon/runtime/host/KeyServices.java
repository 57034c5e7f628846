package io.tenon.runtime.host;

import io.tenon.api.config.NodeConfig;
import io.tenon.api.encryption.EncryptionStatus;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.status.Lack;
import io.tenon.api.status.ProblemSource;
import io.tenon.runtime.member.Node;
import io.tenon.runtime.member.bootstrap.StartRefusedException;
import io.tenon.runtime.member.encryption.DirectoryKeys;
import io.tenon.runtime.member.encryption.KeyChange;
import io.tenon.runtime.member.seat.DeployedProviders;
import io.tenon.runtime.member.seat.Seat;
import io.tenon.runtime.member.swap.EngineSwapService;
import io.tenon.spi.encryption.Encryption;
import io.tenon.spi.encryption.KeyFollower;
import io.tenon.spi.encryption.KeyProvider;
import io.tenon.spi.log.LogStore;
import io.tenon.spi.storage.StorageEngine;
import java.io.IOException;
import java.util.Hashtable;
import java.util.List;
import java.util.Optional;
import org.osgi.framework.BundleContext;

/** Connects the member's keys with the framework: their providers, and the services for bundles (ADR 102). Used by the lifecycle thread. */
final class KeyServices {
    /** The contracts that are looked up when they are needed. */
    static final List<Class<?>> CONTRACTS = List.of(KeyProvider.class, KeyFollower.class);

    private final BundleContext bundles;
    private final DirectoryKeys keys;
    private final KeyChange change;
    private boolean isOffered;

    KeyServices(BundleContext bundles, NodeConfig config, DeployedProviders providers, EngineSwapService swaps) {
        this.bundles = bundles;
        keys = new DirectoryKeys(config, providers);
        change = new KeyChange(config, keys, swaps, providers);
        Kernel.register(bundles, EncryptionStatus.Source.class, change);
        bundles.registerService(ProblemSource.class, change, new Hashtable<>());
        offerIfLoaded();
    }

    Keyring keyring() {
        return keys.keyring();
    }

    /** Thread-safe. */
    KeyChange change() {
        return change;
    }

    /** The keys of a provider that leaves stay in use. */
    Seat<Encryption> seat() {
        return new Seat<>(Encryption.class) {
            @Override
            public void arrive(Encryption provider) throws IOException {
                keys.replaceCipher(provider);
                change.wake();
            }

            @Override
            public void leave(Encryption provider) {
                // Its successor replaces its keys.
            }
        };
    }

    /** As {@link DirectoryKeys#load}. A member without data reads its keys again if a lasting choice has changed them, as one does before a join. */
    Optional<Lack> load(Node node, LogStore log, StorageEngine engine) throws IOException, StartRefusedException {
        if (change.isLastingChangePending() && node.contents(log) == DirectoryKeys.Contents.NONE) {
            keys.unload();
        }
        Optional<Lack> lack = keys.isLoaded() ? Optional.empty() : keys.load(engine, node.contents(log));
        offerIfLoaded();
        return lack;
    }

    /** As {@link DirectoryKeys#onStartFailed}. */
    void onStartFailed(Throwable failure) throws IOException {
        keys.onStartFailed(failure);
    }

    /** A bundle that got the keyring earlier would write plain data. */
    private void offerIfLoaded() {
        if (!isOffered && keys.isLoaded()) {
            isOffered = true;
            bundles.registerService(Keyring.class, keys.keyring(), new Hashtable<>());
        }
    }
}
