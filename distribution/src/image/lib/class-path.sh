# shellcheck shell=sh
# Sourced by bin/tenon: the JVM's class path. It has the launcher and those of the image's bundles that lib/shared-jars names: as long as they run as they
# came they take their classes from here, where the JVM can keep them ready. A bundle that is updated or added has a class loader of its own.

# Sets class_path.
choose_class_path() {
    # One line without an end, which is why read fails: ./name:./name
    read -r shared <"$home/lib/shared-jars"
    class_path=
    for jar in "$home"/lib/*.jar "$home"/bundles/*/*.jar; do
        case :$shared: in
            *":./${jar##*/}:"*) class_path=$class_path${class_path:+:}$jar ;;
        esac
    done
}

# Sets class_path for "tenon util".
choose_util_class_path() {
    class_path=
    for jar in "$home"/lib/offline/*.jar "$home"/lib/*.jar "$home"/bundles/[1-4]*/*.jar; do
        class_path=$class_path${class_path:+:}$jar
    done
}

# Sets util_cache to the AOT cache of "tenon util", or to nothing. Its name ends with its checksum, because a damaged one would crash the tool that is needed
# after trouble with a disk. The JVM's own check takes half as long as a whole command. $1: folder of the Java, $2: folder of the caches
find_util_cache() {
    choose_util_class_path
    take_fingerprint "$1"
    for util_cache in "$2/util/$fingerprint"-*.aot; do
        [ -r "$util_cache" ] && sum=$(cksum <"$util_cache") && [ "${util_cache##*-}" = "${sum%% *}.aot" ] && return
    done
    util_cache=
}

# Sets fingerprint to a number that stands for a JVM and for the content of all jars of the class path. The JVM itself would run the cached classes of a
# jar that was replaced under its name (JDK-8377932). $1: folder of the Java
take_fingerprint() {
    set -- "$1/release"
    for jar in "$home"/lib/offline/*.jar "$home"/lib/*.jar "$home"/bundles/*/*.jar; do
        case :$class_path: in
            *":$jar:"*) set -- "$@" "$jar" ;;
        esac
    done
    sums=$(cksum "$@")
    fingerprint=0
    IFS='
'
    for sum in $sums; do
        fingerprint=$(((fingerprint * 31 + ${sum%% *}) % 4294967296))
    done
    unset IFS
}
