package io.tenon.backup.directory;

import io.tenon.spi.backup.BackupTarget;
import io.tenon.spi.backup.BackupTargetProvider;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import org.osgi.service.component.annotations.Component;

/** Provides the targets {@code file:///path}. */
@Component(service = BackupTargetProvider.class)
public final class DirectoryProvider implements BackupTargetProvider {

    @Override
    public String scheme() {
        return "file";
    }

    @Override
    public BackupTarget open(URI url) throws IOException {
        if (url.getAuthority() != null && !url.getAuthority().equals("localhost") || url.getQuery() != null || url.getPath().isEmpty()) {
            throw new IOException(url + " names no local directory; a URL has three slashes, as in file:///mnt/backups");
        }
        return new DirectoryTarget(Path.of(url.getPath()));
    }
}
