package io.tenon.testkit.disk;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.Arrays;
import java.util.Set;

/** The default file system, with paths that lead each operation through an {@link ObservedProvider}. */
final class ObservedFileSystem extends FileSystem {
    private final FileSystem real = FileSystems.getDefault();
    private final ObservedProvider provider;

    ObservedFileSystem(PowerLossDisk disk) {
        provider = new ObservedProvider(this, disk);
    }

    Path wrap(Path path) {
        return (Path) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Path.class}, new ObservedPath(this, path));
    }

    /** The same path in the default file system. */
    static Path unwrap(Path path) {
        return Proxy.isProxyClass(path.getClass()) ? ((ObservedPath) Proxy.getInvocationHandler(path)).path : path;
    }

    private record ObservedPath(ObservedFileSystem system, Path path) implements InvocationHandler {
        @Override
        public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
            if (method.getName().equals("getFileSystem")) {
                return system;
            }
            // Among the default methods is toFile, which refuses: java.io would bypass the provider.
            if (method.isDefault()) {
                return InvocationHandler.invokeDefault(proxy, method, arguments);
            }
            Object[] unwrapped = arguments == null ? null : Arrays.stream(arguments).map(each -> each instanceof Path other ? unwrap(other) : each).toArray();
            try {
                Object result = method.invoke(path, unwrapped);
                return result instanceof Path other ? system.wrap(other) : result;
            } catch (InvocationTargetException thrown) {
                throw thrown.getCause();
            }
        }
    }

    @Override
    public FileSystemProvider provider() {
        return provider;
    }

    @Override
    public Path getPath(String first, String... more) {
        return wrap(real.getPath(first, more));
    }

    @Override
    public PathMatcher getPathMatcher(String pattern) {
        return path -> real.getPathMatcher(pattern).matches(unwrap(path));
    }

    @Override
    public Set<String> supportedFileAttributeViews() {
        return real.supportedFileAttributeViews();
    }

    @Override
    public String getSeparator() {
        return real.getSeparator();
    }

    @Override
    public boolean isOpen() {
        return true;
    }

    @Override
    public boolean isReadOnly() {
        return false;
    }

    @Override
    public Iterable<FileStore> getFileStores() {
        return real.getFileStores();
    }

    @Override
    public UserPrincipalLookupService getUserPrincipalLookupService() {
        return real.getUserPrincipalLookupService();
    }

    @Override
    public Iterable<Path> getRootDirectories() {
        throw new UnsupportedOperationException();
    }

    @Override
    public WatchService newWatchService() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void close() {
        throw new UnsupportedOperationException();
    }
}
