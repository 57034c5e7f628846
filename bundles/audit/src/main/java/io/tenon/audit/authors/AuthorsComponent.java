package io.tenon.audit.authors;

import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.history.ChangeAuthors;
import io.tenon.api.kv.KeyHistory;
import io.tenon.audit.AuditFolder;
import io.tenon.spi.transport.LocalMember;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerBook;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerEndpoint;
import io.tenon.spi.transport.PeerRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/** Offers the authors of revisions to this member's operators, and this member's records to the other members. Thread-safe. */
@Component(service = {ChangeAuthors.class, PeerEndpoint.class}, immediate = true)
public final class AuthorsComponent implements ChangeAuthors, PeerEndpoint {
    private final LocalMember self;
    private final PeerCalls calls;
    private final PeerBook book;
    private final KeyHistory history;
    private final RevisionIndex index;
    private final AuthorsEndpoint endpoint;

    @Activate
    public AuthorsComponent(@Reference NodeConfig config, @Reference LocalMember self, @Reference(target = Slot.TARGET) PeerCalls calls,
                            @Reference(target = Slot.TARGET) PeerBook book, @Reference(target = Slot.TARGET) KeyHistory history) throws IOException {
        this.self = self;
        this.calls = calls;
        this.book = book;
        this.history = history;
        AuditFolder folder = AuditFolder.of(config);
        index = new RevisionIndex(folder::files, self.clusterId(), notBefore(folder.path(), config.dataDirectory().resolve("member")));
        endpoint = new AuthorsEndpoint(index, self);
    }

    /**
     * A restored cluster may have the ids of the old one, and makes the revisions after its snapshot a second time. An audit folder outside of the member's
     * directory survives the restore, so only its records since the creation of that directory count.
     */
    static Instant notBefore(Path auditFolder, Path memberDirectory) throws IOException {
        // A symbolic link may lead out of the member's directory. A folder that cannot be seen yet may be mounted later.
        boolean isInside = Files.exists(auditFolder) ? auditFolder.toRealPath().startsWith(memberDirectory.toRealPath())
                : !Files.isSymbolicLink(auditFolder) && auditFolder.toAbsolutePath().normalize().startsWith(memberDirectory.toAbsolutePath().normalize());
        return isInside ? Instant.EPOCH : Files.readAttributes(memberDirectory, BasicFileAttributes.class).creationTime().toInstant();
    }

    @Deactivate
    void deactivate() throws InterruptedException {
        endpoint.close();
    }

    @Override
    public Optional<Found> find(SortedSet<Long> revisions) throws InterruptedException {
        if (revisions.size() > MAX_REVISIONS) {
            throw new IllegalArgumentException(revisions.size() + " revisions are more than " + MAX_REVISIONS);
        }
        return Optional.of(new ClusterSearch(index, self, calls, book.page().members()).find(revisions, history.revision()));
    }

    @Override
    public List<String> paths() {
        return endpoint.paths();
    }

    @Override
    public int mostBodyBytes() {
        return endpoint.mostBodyBytes();
    }

    @Override
    public void handle(PeerRequest request, Reply<PeerAnswer> reply) {
        endpoint.handle(request, reply);
    }
}
