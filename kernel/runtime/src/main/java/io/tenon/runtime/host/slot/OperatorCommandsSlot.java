package io.tenon.runtime.host.slot;

import io.tenon.api.Refusal;
import io.tenon.api.RefusedException;
import io.tenon.api.StatusCode;
import io.tenon.api.command.OperatorCommands;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The slot of the shell's commands. A stopping provider does not wait for its running calls, because a comparison can take minutes. Such a call fails when
 * it needs the context or a further class of the stopped bundle, and the slot then repeats it with the next provider. Thread-safe.
 */
final class OperatorCommandsSlot implements OperatorCommands {
    /** A rollback stops two versions in a row, and the third attempt reaches the version that stays. */
    static final int MAX_ATTEMPTS = 3;
    private static final Logger LOG = LoggerFactory.getLogger(OperatorCommandsSlot.class);
    private static final Refusal ABSENT = Refusal.of(StatusCode.UNAVAILABLE,
            "this request needs the bundle shell, which does not run or is too old; start or update it, or add it to the profile");

    private final SlotQueue<OperatorCommands> slotQueue = new SlotQueue<>("the commands of the shell");
    /** False on a node whose profile lacks the shell: there a call is refused without waiting. */
    private volatile boolean hadProvider;

    private interface Call {
        String run(OperatorCommands provider) throws InterruptedException;
    }

    void provide(OperatorCommands provider) {
        slotQueue.provide(provider);
        hadProvider = true;
    }

    void withdraw(OperatorCommands provider) {
        slotQueue.withdraw(provider);
    }

    private String call(Call call) throws InterruptedException {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            OperatorCommands provider = awaitProvider();
            try {
                return call.run(provider);
            } catch (RuntimeException | LinkageError failure) {
                if (slotQueue.provider().filter(provider::equals).isPresent()) {
                    throw failure;
                }
                LOG.debug("a command is repeated because its bundle has stopped reason=\"{}\"", failure.toString());
            }
        }
        throw ABSENT.asException();
    }

    private OperatorCommands awaitProvider() {
        try {
            return hadProvider ? slotQueue.await() : slotQueue.provider().orElseThrow(ABSENT::asException);
        } catch (RefusedException absent) {
            // The queue's own text does not name the bundle.
            throw ABSENT.asException();
        }
    }

    @Override
    public String deleted() throws InterruptedException {
        return call(OperatorCommands::deleted);
    }

    @Override
    public String leases(int maxLeases) throws InterruptedException {
        return call(provider -> provider.leases(maxLeases));
    }

    @Override
    public String lease(long id, int maxKeys) throws InterruptedException {
        return call(provider -> provider.lease(id, maxKeys));
    }

    @Override
    public String slowRequests() throws InterruptedException {
        return call(OperatorCommands::slowRequests);
    }

    @Override
    public String lastComparison() throws InterruptedException {
        return call(OperatorCommands::lastComparison);
    }

    @Override
    public String compareNow() throws InterruptedException {
        return call(OperatorCommands::compareNow);
    }

    @Override
    public String storage() throws InterruptedException {
        return call(OperatorCommands::storage);
    }

    @Override
    public String backups() throws InterruptedException {
        return call(OperatorCommands::backups);
    }

    @Override
    public String saveBackup() throws InterruptedException {
        return call(OperatorCommands::saveBackup);
    }

    @Override
    public String verifyBackup() throws InterruptedException {
        return call(OperatorCommands::verifyBackup);
    }

    @Override
    public String bundles() throws InterruptedException {
        return call(OperatorCommands::bundles);
    }

    @Override
    public String startBundle(long id) throws InterruptedException {
        return call(provider -> provider.startBundle(id));
    }

    @Override
    public String stopBundle(long id) throws InterruptedException {
        return call(provider -> provider.stopBundle(id));
    }
}
