package io.tenon.kubernetes.object;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.ToNumberPolicy;
import io.tenon.api.memory.HeapBudget;
import io.tenon.yaml.YamlWriter;

/** The text of an object, with a limit: indentation makes it much longer than the stored value. Used once, by one thread. */
final class BoundedText implements Appendable {
    private static final long MAX_CHARACTERS = Math.min(6 << 20, HeapBudget.TASK.bytes() / 32);
    /** Numbers keep their digits. */
    private static final Gson JSON = new GsonBuilder().setObjectToNumberStrategy(ToNumberPolicy.LAZILY_PARSED_NUMBER).create();

    private final StringBuilder characters = new StringBuilder();

    /** A tree as YAML, without a line feed at its end. */
    static String yaml(JsonElement tree) {
        var text = new BoundedText();
        YamlWriter.UNICODE.write(JSON.fromJson(tree, Object.class), text::append);
        return text.characters.substring(0, text.characters.length() - 1);
    }

    @Override
    public BoundedText append(CharSequence more) {
        if (characters.length() + more.length() > MAX_CHARACTERS) {
            throw new MalformedObjectException("its text is too long");
        }
        characters.append(more);
        return this;
    }

    @Override
    public BoundedText append(CharSequence more, int from, int to) {
        return append(more.subSequence(from, to));
    }

    @Override
    public BoundedText append(char one) {
        return append(String.valueOf(one));
    }

    @Override
    public String toString() {
        return characters.toString();
    }
}
