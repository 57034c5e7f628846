package io.tenon.blackbox.certificate;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.harness.ServerKind;
import io.tenon.testkit.TestEffort;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Presents cases to both products and collects the differences. */
final class VerdictComparison {
    private static final long SEED = Long.getLong("tenon.certificates.seed", 1);
    private static final int COUNT = Integer.getInteger("tenon.certificates.count", TestEffort.of(75, 3_000));
    /** The only case to try; negative for all. */
    private static final int ONLY = Integer.getInteger("tenon.certificates.case", -1);
    private static final int MOST_DIFFERENCES = Integer.getInteger("tenon.certificates.differences", 5);
    private static final int AT_ONCE = 4;
    private static final int REPETITIONS = 2;
    private static final long LIMIT_HOURS = 3;
    /** Tenon refuses it, and the answer of etcd depends on the version of Go that built it (CVE-2025-61727). */
    private static final Pattern WILDCARD_FOR_EXCLUDED_HOST = Pattern.compile("exclude 2: (?i:cluster\\.test).*dns:'\\*\\.test'");
    private static final String REPEAT = "distribution/tests/run '%s' -Dtenon.certificates.seed=%d -Dtenon.certificates.case=%d";

    private final String test;
    private final CertificateAuthorities authorities;
    private final ConcurrentLinkedQueue<String> differences = new ConcurrentLinkedQueue<>();
    private final AtomicInteger accepted = new AtomicInteger();
    private final AtomicInteger refused = new AtomicInteger();

    /** @param test the test's class and method, as {@code -Dit.test} takes them */
    VerdictComparison(String test, CertificateAuthorities authorities) {
        this.test = test;
        this.authorities = authorities;
    }

    /** Presents a certificate to one of the products. */
    interface Judge {
        CertificateVerdict judge(ServerKind product, CertificateCase shown);
    }

    static boolean isTried(IntPredicate share) {
        return ONLY < 0 || share.test(ONLY);
    }

    /** Tries all cases, each after the one before. */
    void runOneByOne(Judge judge) throws InterruptedException {
        run(_ -> true, judge, 1);
    }

    /** Tries the cases whose numbers belong to this share. */
    void run(IntPredicate share, Judge judge) throws InterruptedException {
        run(share, judge, AT_ONCE);
    }

    private void run(IntPredicate share, Judge judge, int atOnce) throws InterruptedException {
        IntStream numbers = ONLY < 0 ? IntStream.range(0, COUNT) : IntStream.of(ONLY);
        try (ExecutorService workers = Executors.newFixedThreadPool(atOnce)) {
            var calls = numbers.filter(share).<Callable<Void>>mapToObj(number -> () -> {
                if (differences.size() < MOST_DIFFERENCES) {
                    compare(CertificateCase.of(SEED, number, authorities), judge);
                }
                return null;
            }).toList();
            for (var call : workers.invokeAll(calls, LIMIT_HOURS, TimeUnit.HOURS)) {
                call.get();
            }
        } catch (ExecutionException failure) {
            throw new AssertionError(failure.getCause());
        }
    }

    /** A busy machine makes handshakes time out, so only a difference that stays is one. */
    private void compare(CertificateCase shown, Judge judge) {
        if (WILDCARD_FOR_EXCLUDED_HOST.matcher(shown.description()).find()) {
            return;
        }
        CertificateVerdict etcd = judge.judge(ServerKind.ETCD, shown);
        CertificateVerdict tenon = judge.judge(ServerKind.TENON, shown);
        for (int again = 0; again < REPETITIONS && !etcd.decision().equals(tenon.decision()); again++) {
            etcd = judge.judge(ServerKind.ETCD, shown);
            tenon = judge.judge(ServerKind.TENON, shown);
        }
        (etcd.isAccepted() ? accepted : refused).incrementAndGet();
        if (!etcd.decision().equals(tenon.decision())) {
            differences.add("seed " + SEED + ", case " + shown.number() + ": " + shown.description() + "\n  etcd:  " + etcd + "\n  tenon: " + tenon
                    + "\n  again: " + REPEAT.formatted(test, SEED, shown.number()));
        }
    }

    /** Fails if there were differences, or if the cases were all of one kind. */
    void end() {
        assertTrue(differences.isEmpty(), () -> differences.size() + " differences\n" + String.join("\n", differences));
        System.out.println(test + ": seed " + SEED + ", " + accepted + " certificates accepted and " + refused + " refused alike");
        assertTrue(ONLY >= 0 || accepted.get() > 0 && refused.get() > 0, "cases of one kind only say little");
    }
}
