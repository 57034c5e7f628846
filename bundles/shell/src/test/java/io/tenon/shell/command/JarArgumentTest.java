package io.tenon.shell.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JarArgumentTest {
    private final CommandArguments arguments = new CommandArguments(new CommandArguments.Syntax("update", List.of()), List.of(), System.out);

    @ParameterizedTest
    @ValueSource(strings = {"/a b/c+d.jar", "file:/a%20b/c+d.jar", "file:///a b/c+d.jar", "file://localhost/a%20b/c+d.jar", "reference:file:/a%20b/c+d.jar"})
    void fileUrlIsAPath(String word) {
        assertEquals(Path.of("/a b/c+d.jar"), JarArgument.local(arguments, word));
    }

    @Test
    void completionOffersJarsAndFolders(@TempDir Path folder) throws IOException {
        Files.createDirectory(folder.resolve("fixes"));
        for (String name : List.of("fix.jar", "fix.txt", "other.jar", "fix;two.jar")) {
            Files.createFile(folder.resolve(name));
        }
        for (String begun : List.of(folder + "/fi", "file:" + folder + "/fi", "file://" + folder + "/fi")) {
            assertEquals(Set.of(begun + "x.jar", begun + "xes/"), Set.copyOf(JarArgument.complete(begun)));
        }
        assertEquals(List.of(), JarArgument.complete(folder + "/absent/"));
    }

    @Test
    void downloadIsDeletedAfterItsUse() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/a.jar", exchange -> {
            exchange.sendResponseHeaders(200, 1);
            exchange.getResponseBody().write('j');
            exchange.close();
        });
        server.start();
        try {
            String url = "http://127.0.0.1:" + server.getAddress().getPort();
            JarArgument jar = JarArgument.open(arguments, url + "/a.jar");
            assertEquals("j", Files.readString(jar.file()));
            jar.close();
            assertFalse(Files.exists(jar.file()));
            assertThrows(IOException.class, () -> JarArgument.open(arguments, url + "/b.jar"));
        } finally {
            server.stop(0);
        }
    }
}
