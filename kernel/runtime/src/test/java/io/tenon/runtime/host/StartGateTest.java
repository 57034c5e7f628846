package io.tenon.runtime.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.runtime.member.LifecycleExecutor;
import io.tenon.runtime.member.Node;
import io.tenon.runtime.member.apply.StateMachines;
import io.tenon.runtime.member.bootstrap.StartKind;
import io.tenon.runtime.member.consensus.ElectionOptions;
import io.tenon.runtime.member.folder.DataDirectory;
import io.tenon.runtime.member.folder.LocalEngineDirectory;
import io.tenon.runtime.member.peer.PeerAddresses;
import io.tenon.runtime.member.seat.DeployedProviders;
import io.tenon.runtime.member.snapshot.EtcdDatabaseFiles;
import io.tenon.spi.consensus.ConsensusProvider;
import io.tenon.spi.log.LogStore;
import io.tenon.spi.state.StateMachine;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.testkit.ManualLoopHost;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StartGateTest {
    private static final String ENGINE = "memory";

    @TempDir
    private Path folder;
    private final LifecycleExecutor thread = new LifecycleExecutor(Assertions::fail);

    @AfterEach
    void stopThread() {
        thread.close();
    }

    /** Has all providers but one, which arrives directly after the first look for it, as it may on the thread that starts its bundle. */
    private static final class LateProvider implements DeployedProviders {
        private final List<Object> present = new ArrayList<>();
        private final Class<?> late;

        LateProvider(Class<?> late) {
            this.late = late;
            List.of(LogStore.class, ConsensusProvider.class, StorageEngine.class).stream().filter(contract -> contract != late).forEach(this::add);
            StateMachines.REQUIRED.forEach(id -> present.add(named(StateMachine.class, id)));
        }

        private void add(Class<?> contract) {
            present.add(named(contract, ENGINE));
        }

        private static Object named(Class<?> contract, String id) {
            return Proxy.newProxyInstance(contract.getClassLoader(), new Class<?>[] {contract},
                    (_, method, _) -> method.getName().equals("id") ? id : Assertions.fail("the gate has called " + method));
        }

        @Override
        public <P> List<P> all(Class<P> contract) {
            List<P> found = present.stream().filter(contract::isInstance).map(contract::cast).toList();
            if (contract == late && found.isEmpty()) {
                add(late);
            }
            return found;
        }
    }

    private StartGate gate(DeployedProviders providers) {
        NodeConfig config = Flags.parse(Map.of("data-dir", folder.toString(), "tenon-storage-engine", ENGINE));
        var addresses = new PeerAddresses();
        EtcdDatabaseFiles files = EtcdDatabaseFiles.none();
        StartKind kind = StartKind.of(config, new StartKind.Host(thread, providers, addresses, _ -> Assertions.fail("no flag asks for an offer"), () -> { }));
        var node = new Node(config, new Node.Environment(new ManualLoopHost(), new LocalEngineDirectory(DataDirectory.of(config)), () -> 0, () -> 0,
                kind, addresses, files, Assertions::fail));
        return new StartGate(node, providers, new StartGate.Inputs(kind, files, new ElectionOptions(), (_, _, _) -> Optional.empty(),
                new JoinSteps(providers, () -> false, () -> { }, () -> { })));
    }

    @ParameterizedTest
    @ValueSource(classes = {LogStore.class, ConsensusProvider.class, StorageEngine.class})
    void providerThatArrivesDuringACheckIsUsedByTheNext(Class<?> late) throws Exception {
        StartGate gate = gate(new LateProvider(late));
        assertTrue(gate.open().isEmpty());
        assertEquals(1, gate.lacks().size());
        assertTrue(gate.open().isPresent());
        assertEquals(List.of(), gate.lacks());
    }
}
