package io.tenon.setup;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import io.tenon.spi.command.CommandException;
import io.tenon.tls.IssuedCertificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The work of the Job, which the chart's template {@code setup.yaml} renders as JSON.
 *
 * @param name        the name of the StatefulSet
 * @param labels      the labels of new objects
 * @param secrets     the Secrets that neither the user nor cert-manager provides
 * @param regenerate  the names of Secrets that may be generated although they were lost
 * @param maintenance true while the pods sleep, so that no member can be waited for
 */
record Plan(String name, Map<String, String> labels, List<Generated> secrets, List<String> regenerate, boolean maintenance, int clientPort) {

    Plan {
        Objects.requireNonNull(name, "name");
        labels = Map.copyOf(labels);
        secrets = List.copyOf(secrets);
        regenerate = List.copyOf(regenerate);
    }

    /** The purpose of a Secret. */
    enum Use { ROOT, PEER, CLIENT }

    /**
     * One Secret. That of root has only a name and a use.
     *
     * @param rotation the number of the wanted authority; a Secret with a lower one is rotated
     * @param trusted  the number of the last authority that the clients trust, as the operator says
     */
    record Generated(String name, Use use, String commonName, List<String> hosts, long rotation, long trusted) {
        private static final Duration LIFETIME = Duration.ofDays(3650);

        Generated {
            Objects.requireNonNull(name, "name");
            if (Objects.requireNonNull(use, "use") != Use.ROOT) {
                Objects.requireNonNull(commonName, "commonName");
                hosts = List.copyOf(hosts);
            }
        }

        IssuedCertificate issue() {
            return IssuedCertificate.create(commonName, hosts, LIFETIME);
        }
    }

    static Plan parse(String json) throws CommandException {
        try {
            Plan plan = new Gson().fromJson(json, Plan.class);
            if (plan == null) {
                throw new JsonParseException("it is empty");
            }
            return plan;
        } catch (RuntimeException e) {
            // Gson wraps the exception of a constructor in a plain RuntimeException.
            throw CommandException.badArguments("the plan is not valid: " + e.getMessage());
        }
    }
}
