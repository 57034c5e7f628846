package io.tenon.bench;

import io.tenon.api.text.Durations;
import io.tenon.api.text.Sizes;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads an option that counts a unit, such as seconds: a plain number, or a duration or size of docs/reference/units.md that is a whole number of that unit. */
abstract sealed class UnitConverter implements ITypeConverter<Integer> {
    private final String unit;
    private final long baseUnits;

    /** @param baseUnits the nanoseconds or bytes of the unit */
    private UnitConverter(String unit, long baseUnits) {
        this.unit = unit;
        this.baseUnits = baseUnits;
    }

    /** The nanoseconds or bytes of a text with a unit; empty if it is no such text. */
    abstract OptionalLong parse(String text);

    /** The end of the message that refuses a text. */
    String advice(String text) {
        return "";
    }

    @Override
    public final Integer convert(String text) {
        if (text.matches("[-+]?[0-9]+")) {
            return Integer.valueOf(text);
        }
        OptionalLong amount = parse(text);
        if (amount.isEmpty() || amount.getAsLong() % baseUnits != 0 || Math.abs(amount.getAsLong() / baseUnits) > Integer.MAX_VALUE) {
            throw new TypeConversionException("'" + text + "' is not a whole number of " + unit + " up to " + Integer.MAX_VALUE + advice(text));
        }
        return (int) (amount.getAsLong() / baseUnits);
    }

    abstract static sealed class OfTime extends UnitConverter {
        OfTime(String unit, Duration length) {
            super(unit, length.toNanos());
        }

        @Override
        final OptionalLong parse(String text) {
            Optional<Duration> duration = Durations.parse(text);
            return duration.isPresent() ? OptionalLong.of(duration.get().toNanos()) : OptionalLong.empty();
        }

        @Override
        final String advice(String text) {
            return Durations.advice(text);
        }
    }

    static final class Seconds extends OfTime {
        Seconds() {
            super("seconds", Duration.ofSeconds(1));
        }
    }

    static final class Millis extends OfTime {
        Millis() {
            super("milliseconds", Duration.ofMillis(1));
        }
    }

    static final class Bytes extends UnitConverter {
        Bytes() {
            super("bytes", 1);
        }

        @Override
        OptionalLong parse(String text) {
            return Sizes.parse(text);
        }
    }

    static final class Mebibytes extends UnitConverter {
        Mebibytes() {
            super("MiB", 1 << 20);
        }

        @Override
        OptionalLong parse(String text) {
            return Sizes.parse(text);
        }
    }
}
