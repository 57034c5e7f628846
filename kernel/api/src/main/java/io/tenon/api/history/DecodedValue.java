package io.tenon.api.history;

import java.util.List;
import java.util.Optional;

/**
 * A stored object as text for people.
 *
 * @param forms        the most readable one first; empty if the value cannot be read
 * @param manifest     a file from which the application's own tool creates the object, such as YAML for {@code kubectl apply}
 * @param note         a sentence on the parts that could not be decoded
 * @param secret       whether it has credentials, which a page does not show unasked
 * @param beingDeleted whether the application had begun to delete it
 */
public record DecodedValue(List<Form> forms, Optional<String> manifest, Optional<String> note, boolean secret, boolean beingDeleted) {

    /** One way to write the object, such as {@code YAML}. */
    public record Form(String name, String text) {
    }
}
