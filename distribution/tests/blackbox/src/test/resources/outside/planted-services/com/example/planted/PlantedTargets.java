package com.example.planted;

import io.tenon.spi.backup.BackupTarget;
import io.tenon.spi.backup.BackupTargetProvider;
import java.io.IOException;
import java.net.URI;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.TreeMap;

/** Backup targets in memory. Those of the host {@code write-once} do not replace an object. */
public final class PlantedTargets implements BackupTargetProvider {
    @Override
    public String scheme() {
        return "planted";
    }

    @Override
    public BackupTarget open(URI url) {
        return new MemoryTarget(url.getHost(), new TreeMap<>());
    }

    private record MemoryTarget(String host, TreeMap<String, byte[]> objects) implements BackupTarget {
        @Override
        public synchronized void put(String name, byte[] content) {
            objects.merge(name, content, (old, _) -> host.equals("write-once") ? old : content);
        }

        @Override
        public synchronized byte[] get(String name, int maxBytes) throws IOException {
            if (!objects.containsKey(name)) {
                throw new NoSuchFileException(name);
            }
            if (objects.get(name).length > maxBytes) {
                throw new IOException(name + " is too large");
            }
            return objects.get(name);
        }

        @Override
        public synchronized List<StoredObject> list(String folder, String after) {
            return objects.tailMap(after, false).keySet().stream().filter(name -> name.startsWith(folder)).limit(MAX_LISTED)
                    .map(name -> new StoredObject(name, objects.get(name).length)).toList();
        }

        @Override
        public synchronized void delete(String name) {
            objects.remove(name);
        }

        @Override
        public void close() {
        }
    }
}
