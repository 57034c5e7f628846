# shellcheck shell=sh disable=SC2034 # bin/tenon reads the variables
# Sourced by bin/tenon: chooses the files in lib/jvm that have further options for the JVM of a node.

# Sets version_options to the file of the newest version that is not newer than this Java. $1: the folder lib/jvm, $2: the version, or nothing if it is unknown
choose_version_options() {
    version_options=$1/java-25.options
    for file in "$1"/java-*.options; do
        first=${file##*/java-}
        if [ "${first%.options}" -le "${2:-25}" ]; then
            version_options=$file
        fi
    done
}

# Sets tuning_options to the file that TENON_TUNING names, or to nothing, or ends the script. $1: the folder lib/jvm
choose_tuning_options() {
    case ${TENON_TUNING:-default} in
        default) tuning_options= ;;
        small) tuning_options=$1/tuning-$TENON_TUNING.options ;;
        *)
            printf 'tenon: TENON_TUNING=%s is unknown; the values are default and small.\n' "$TENON_TUNING" >&2
            exit 1
            ;;
    esac
}
