package io.tenon.spi.console;

import java.util.Map;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A page of the web console. An OSGi service of any bundle: the console lists the page while the service is there. Methods are called on threads of the
 * console, perhaps on several at once, and may block for a few seconds.
 */
@ConsumerType
public interface PageSource {

    /** Names the page in addresses: lower-case letters, digits and hyphens. A page with another name is left out. */
    String name();

    /** One or two words for the navigation. */
    String title();

    /**
     * The source of an ES module, whose default export is a subclass of {@code Page} of the module {@code tenon}. It is sent without a login, so it must
     * contain no data.
     */
    String script();

    /**
     * Answers {@code GET /api/pages/NAME}, which only the node's owner and users with the role {@code root} may ask. It must change nothing: read-only
     * consoles call it, too.
     *
     * @param query the parameters of the request
     * @return a record, list or map of texts, numbers and further ones, which the page gets as JSON
     * @throws IllegalArgumentException the page shows its message
     */
    Object data(Map<String, String> query);
}
