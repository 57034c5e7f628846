package io.tenon.membership;

import io.tenon.api.Reply;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.disk.DurableFiles;
import io.tenon.membership.rules.PeerList;
import io.tenon.membership.rules.PeersChoice;
import io.tenon.spi.node.StartCheck;
import io.tenon.tls.DnsResolver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps clients from a cluster that {@code --tenon-found-from} has made, until a second voter has the data or the list has only one peer. Otherwise the
 * first writes would be on one disk. The check has no time limit, like the founding itself. A file carries the condition over restarts, and the check is
 * registered only if that file exists. Thread-safe.
 */
@Component(service = {}, immediate = true)
public final class SecondVoterCheck implements StartCheck {
    private static final Logger LOG = LoggerFactory.getLogger(SecondVoterCheck.class);
    private static final String FILE = "member/AWAITS-VOTER";
    private static final long PAUSE_MILLIS = 250;

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("tenon-membership-recovered").factory());
    private final Path file;
    private final KernelMember member;
    private final Optional<ServiceRegistration<StartCheck>> registration;
    private volatile boolean hasSecondVoter;
    private volatile boolean passed;

    @Activate
    public SecondVoterCheck(BundleContext bundles, @Reference NodeConfig config, @Reference KernelMember member) {
        this.member = member;
        file = config.dataDirectory().resolve(FILE);
        registration = PeersChoice.of(config.flags()).filter(_ -> Files.exists(file)).map(choice -> {
            LOG.info("the recovered cluster serves clients when a second listed peer has joined as a voter");
            PeerLookup lookup = new PeerLookup(choice, DnsResolver.SYSTEM_SERVERS);
            thread.scheduleWithFixedDelay(() -> look(lookup.read()), 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
            return bundles.registerService(StartCheck.class, this, null);
        });
    }

    /** Marks a recovered data directory; durable on return. */
    static void require(Path dataDirectory) throws IOException {
        DurableFiles.replace(dataDirectory.resolve(FILE), new byte[0]);
    }

    private void look(PeerList list) {
        if (!hasSecondVoter && !(list.problem().isEmpty() && list.urls().size() == 1)) {
            member.members(Reply.of(members -> hasSecondVoter = members.stream().filter(known -> !known.learner()).count() > 1,
                    refusal -> LOG.debug("the members are not known yet reason=\"{}\"", refusal.text())));
            return;
        }
        try {
            Files.deleteIfExists(file);
        } catch (IOException failure) {
            LOG.warn("cannot delete the mark of a recovered cluster, so the next start checks again file={} reason=\"{}\"", file, failure.toString());
        }
        passed = true;
        thread.shutdown();
    }

    @Override
    public boolean passed() {
        return passed;
    }

    @Deactivate
    void close() {
        thread.shutdownNow();
        registration.ifPresent(ServiceRegistration::unregister);
    }
}
