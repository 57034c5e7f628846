# shellcheck shell=sh
# Functions for the scripts that call Maven. The caller sets "root" to the root of the source tree, and then sources this file.
: "${root:?}"

# Prints the folder of a JDK that is new enough. It looks in the places where bin/tenon looks for Java, and runs in a subshell because that search
# reads unset variables.
find_jdk() (
    set +eu
    # shellcheck source=/dev/null
    . "$root/distribution/src/image/lib/find-java.sh"
    # The search uses this stricter condition, since a runtime without a compiler cannot build.
    # shellcheck disable=SC2317,SC2329 # find_java calls it
    usable() {
        [ -x "$1/bin/javac" ] && read_version "$1" && [ "${version:-0}" -ge "$JAVA_MIN" ]
    }
    usable "$TENON_JAVA_HOME" || TENON_JAVA_HOME=
    if ! java=$(find_java 2>/dev/null); then
        echo "A JDK $JAVA_MIN or newer is needed and none was found. Install one, such as Eclipse Temurin $JAVA_MIN (https://adoptium.net)," \
            "and set JAVA_HOME to it." >&2
        exit 1
    fi
    echo "${java%/bin/java}"
)

# Fails with a message unless Maven is installed.
require_maven() {
    command -v mvn >/dev/null && return
    echo 'Maven 3.10 or newer is needed, and mvn is not on the PATH. Install it from https://maven.apache.org.' >&2
    return 1
}

# Builds one module and the modules that it depends on, without the linter. Maven prints only warnings and errors.
#   $1: the module's folder
#   $2: a path below that folder that no other module has; the tests of the other modules are not compiled (profile "dependency" in pom.xml)
#   the rest: the phase and further options for Maven
build_module() (
    module=$1 own_path=$2
    shift 2
    require_maven || exit 1
    JAVA_HOME=$(find_jdk) || exit 1
    export JAVA_HOME
    cd "$root" || exit 1
    # The second option removes a warning for each jar that is copied again, which would hide the result.
    mvn -B -Dorg.slf4j.simpleLogger.defaultLogLevel=warn -Dorg.slf4j.simpleLogger.log.org.apache.maven.plugins.dependency=error \
        -pl "$module" -am "-Dtest.only=$own_path" -Djapicmp.skip "$@"
)

# Succeeds if a source is newer than the last build of a module, by Maven or by build_if_needed. Arguments as for build_if_needed.
is_outdated() (
    cd "$root" || exit 0
    target=$1/target
    shift 2
    [ -d "$target/lib" ] && [ -d "$target/test-classes" ] || exit 0
    # Maven does not write a jar again if its classes are unchanged, so the jar alone does not tell the time of the last build.
    built=
    for file in "$target"/tenon-*.jar "$target/last-build"; do
        if [ -e "$file" ] && { [ -z "$built" ] || [ -n "$(find "$file" -newer "$built")" ]; }; then
            built=$file
        fi
    done
    [ -n "$built" ] || exit 0
    # Folders count too, because deleting a file changes the time of its folder.
    [ -n "$(find pom.xml bnd.bnd kernel bundles "$@" \( -name target -o -path '*/src/test' \) -prune -o \
        \( -path '*/src/*' -o -name pom.xml -o -name bnd.bnd \) -newer "$built" -print | sed 1q)" ]
)

# Builds a module whose program is about to start, if the program is missing or older than its sources. With TENON_NO_BUILD, which Maven sets for all
# tests, it never starts Maven.
#   $1, $2: as for build_module
#   the rest: folders with sources that the program needs besides kernel and bundles; a folder src/test is skipped, but src/test/java may be named
build_if_needed() (
    target=$root/$1/target
    if [ -n "${TENON_NO_BUILD:-}" ]; then
        [ -d "$target/lib" ] && exit 0
        echo "$1 is not built, and TENON_NO_BUILD forbids building it." >&2
        exit 1
    fi
    mkdir -p "$target" "$root/target" || exit 1
    # Several runs may start at the same time: the first one builds, and the others wait for it.
    if command -v flock >/dev/null; then
        exec 9>"$root/target/build.lock"
        flock 9
    fi
    [ -e "$target/unfinished-build" ] || is_outdated "$@" || exit 0
    echo "Building $1, which is missing or older than its sources." >&2
    touch "$target/unfinished-build"
    build_module "$1" "$2" package -DskipTests >&2 9>&- || exit 1
    touch "$target/last-build"
    rm "$target/unfinished-build"
)
