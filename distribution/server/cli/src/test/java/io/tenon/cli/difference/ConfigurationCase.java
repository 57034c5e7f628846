package io.tenon.cli.difference;

import io.tenon.api.config.Compat;
import io.tenon.api.config.Flag;
import io.tenon.api.config.Flag.Standing;
import io.tenon.api.config.FlagTable;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;

/**
 * Settings of a few flags, in a configuration file or in variables.
 *
 * @param spelled as some program or person writes them
 * @param plain   the same as etcd's documentation writes them
 */
record ConfigurationCase(List<Setting> settings, Given spelled, Given plain) {
    private static final int MOST_FLAGS = 4;
    /** Flags that would make etcd connect to something, or change the machine. */
    private static final Set<String> LEFT_OUT = Set.of("discovery", "discovery-proxy", "discovery-srv", "experimental-enable-distributed-tracing",
            "experimental-memory-mlock", "initial-cluster", "initial-advertise-peer-urls", "experimental-enable-v2v3");
    private static final List<Flag> FLAGS = FlagTable.of(Compat.V3_5).values().stream()
            .filter(flag -> flag.standing() != Standing.COMMAND && flag.standing() != Standing.LEGACY && flag.versions().include(Compat.V3_5)
                    && !flag.name().startsWith("tenon-") && !flag.name().equals("profile") && !LEFT_OUT.contains(flag.name())).toList();
    /** No URL reaches beyond this machine, and the system chooses the ports. */
    private static final Map<String, String> HARMLESS = Map.of("listen-client-urls", "http://127.0.0.1:0", "advertise-client-urls", "http://127.0.0.1:1",
            "listen-peer-urls", "http://127.0.0.1:0", "initial-advertise-peer-urls", "http://127.0.0.1:2");

    /**
     * What a server is started with.
     *
     * @param file      content of the configuration file
     * @param variables of the environment
     */
    record Given(Optional<byte[]> file, Map<String, String> variables) {

        static Given file(byte[] content) {
            return new Given(Optional.of(content), Map.of());
        }

        @Override
        public String toString() {
            return file.map(content -> new String(content, StandardCharsets.UTF_8)).orElse(variables.toString());
        }
    }

    static ConfigurationCase random(long seed) {
        var random = new Random(seed);
        var settings = new LinkedHashMap<String, Setting>();
        // In turn, so that as many cases as there are flags have them all.
        Flag flag = FLAGS.get(Math.floorMod(seed, FLAGS.size()));
        for (int count = random.nextInt(MOST_FLAGS); count >= 0; count--) {
            settings.put(flag.name(), Setting.random(flag, random));
            flag = FLAGS.get(random.nextInt(FLAGS.size()));
        }
        HARMLESS.forEach((name, value) -> settings.putIfAbsent(name, new Setting(FlagTable.find(name).orElseThrow(), value)));
        String name = settings.containsKey("name") ? settings.get("name").value() : "default";
        settings.put("initial-cluster", new Setting(FlagTable.find("initial-cluster").orElseThrow(), name + "=http://127.0.0.1:2"));
        List<Setting> all = new ArrayList<>(settings.values());
        if (random.nextInt(4) > 0) {
            return new ConfigurationCase(all, ConfigurationWriter.somehow(all, random), ConfigurationWriter.plainly(all));
        }
        var spelling = new Spelling(random);
        return new ConfigurationCase(all, variables(all, spelling::inVariable), variables(all, Setting::value));
    }

    private static Given variables(List<Setting> settings, Function<Setting, String> value) {
        var variables = new LinkedHashMap<String, String>();
        settings.forEach(setting -> variables.put(setting.variable(), value.apply(setting)));
        return new Given(Optional.empty(), variables);
    }
}
