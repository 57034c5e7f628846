package io.tenon.blackbox;

import io.tenon.servers.FileTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** One server for all tests of a class, registered in a static field: it starts before the first test and ends after the last one. */
public final class SharedServer implements BeforeAllCallback, AfterAllCallback {
    private final Path folder;
    private final TenonServer server;
    private final EtcdClient client;

    public SharedServer(String... flags) {
        this(Map.of(), flags);
    }

    /** @param environment variables besides those of this process */
    public SharedServer(Map<String, String> environment, String... flags) {
        try {
            folder = Files.createTempDirectory("tenon-server");
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        server = TenonServer.stopped(environment, folder.resolve("default.etcd"), flags);
        client = new EtcdClient(server);
    }

    /** Its port and folder are known before it starts. */
    public TenonServer server() {
        return server;
    }

    /** Connects when it is first used. */
    public EtcdClient client() {
        return client;
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        server.start();
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        client.close();
        server.close();
        FileTree.remove(folder);
    }
}
