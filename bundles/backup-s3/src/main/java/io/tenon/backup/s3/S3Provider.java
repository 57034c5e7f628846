package io.tenon.backup.s3;

import io.tenon.spi.backup.BackupTarget;
import io.tenon.spi.backup.BackupTargetProvider;
import java.io.IOException;
import java.net.URI;
import org.osgi.service.component.annotations.Component;

/** Provides the targets {@code s3://bucket/prefix}. */
@Component(service = BackupTargetProvider.class)
public final class S3Provider implements BackupTargetProvider {

    @Override
    public String scheme() {
        return "s3";
    }

    @Override
    public BackupTarget open(URI url) throws IOException {
        return S3Target.open(S3Location.of(url, System.getenv()));
    }
}
