# shellcheck shell=sh
# Sourced by the scripts in bin: finds a Java that is new enough, or says what to install. Each process that a shell starts delays the node, so it reads
# files by itself.
JAVA_MIN=25

# Sets version from the release file, which tells it without starting a JVM. $1: folder of a Java
read_version() {
    version=
    [ -r "$1/release" ] || return
    while read -r line; do
        case $line in
            JAVA_VERSION=*)
                version=${line#*=\"}
                version=${version%%[!0-9]*}
                return
                ;;
        esac
    done <"$1/release"
}

usable() {
    [ -n "$1" ] && [ -x "$1/bin/java" ] || return 1
    read_version "$1"
    [ -n "$version" ] || version=$("$1/bin/java" -version 2>&1 | sed -n 's/.* version "\([0-9]*\).*/\1/p')
    [ "${version:-0}" -ge "$JAVA_MIN" ]
}

# Sets candidate to the folder of the Java on the path.
java_on_path() {
    candidate=$(command -v java) || return
    [ -h "$candidate" ] && candidate=$(readlink -f "$candidate")
    candidate=${candidate%/bin/java}
}

# Says the program.
find_java() {
    if [ -n "$TENON_JAVA_HOME" ] && ! usable "$TENON_JAVA_HOME"; then
        echo "tenon: TENON_JAVA_HOME=$TENON_JAVA_HOME is no Java $JAVA_MIN or newer" >&2
        return 1
    fi
    for candidate in "$TENON_JAVA_HOME" "$home/runtime" "$JAVA_HOME" "$JAVA25_HOME" path /usr/lib/jvm/* /opt/java/* /opt/jdk* \
        "${SDKMAN_DIR:-$HOME/.sdkman}"/candidates/java/* /Library/Java/JavaVirtualMachines/*/Contents/Home; do
        [ "$candidate" = path ] && java_on_path
        if usable "$candidate"; then
            echo "$candidate/bin/java"
            return
        fi
    done
    echo "tenon: needs Java $JAVA_MIN or newer and found none. Install one, such as Eclipse Temurin $JAVA_MIN (https://adoptium.net)," \
        "and set JAVA_HOME to it." >&2
    return 1
}
