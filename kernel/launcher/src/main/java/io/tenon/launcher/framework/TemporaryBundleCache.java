package io.tenon.launcher.framework;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import org.apache.felix.framework.Logger;
import org.apache.felix.framework.cache.BundleArchive;
import org.apache.felix.framework.cache.BundleCache;
import org.osgi.framework.connect.ModuleConnector;

/**
 * The framework's storage, which is empty at each start. It leaves out the files that only a later start would read: Felix replaces them with every
 * bundle, and the system writes a replaced file to the disk at once. Used by the framework.
 */
final class TemporaryBundleCache extends BundleCache {
    /** Felix's file with the number of the next bundle. */
    private static final String NEXT_ID = "bundle.id";
    private static final File NOWHERE = new File("/dev/null");

    /** @throws Exception the folder cannot be used */
    TemporaryBundleCache(Logger logger, Map<String, String> properties) throws Exception {
        super(logger, properties);
    }

    @Override
    public File getSystemBundleDataFile(String name) throws Exception {
        return name.equals(NEXT_ID) ? NOWHERE : super.getSystemBundleDataFile(name);
    }

    @Override
    public BundleArchive create(long id, int startLevel, String location, InputStream content, ModuleConnector connector) throws Exception {
        // Felix writes the state of a new bundle when it makes the folder, and again when the bundle is started.
        File folder = new File(getCacheDir(), "bundle" + id);
        if (!folder.mkdir()) {
            throw new IOException("cannot create " + folder);
        }
        return super.create(id, startLevel, location, content, connector);
    }
}
