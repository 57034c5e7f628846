# shellcheck shell=bash
# The end of the package's completion. Before it stand that of "tenon util", as _complete_tenon, and the flags of a node, as _tenon_flags.
_tenon() {
    local word=${COMP_WORDS[COMP_CWORD]} choices
    case $COMP_CWORD,${COMP_WORDS[1]} in
        1,-*) choices=$_tenon_flags ;;
        1,*) choices='shell console util bundle gateway take-over-etcd' ;;
        *,util)
            _complete_tenon "$@"
            return
            ;;
        2,gateway) choices=start ;;
        *,shell | *,console | *,gateway | *,take-over-etcd)
            [[ $word == -* ]] && choices=$(tenon "${COMP_WORDS[1]}" --help 2>&1 | grep -o -e '--[a-z][a-z-]*' | sort -u)
            ;;
        *) [[ $word == -* ]] && choices=$_tenon_flags ;;
    esac
    mapfile -t COMPREPLY < <(compgen -W "$choices" -- "$word")
}
complete -F _tenon -o default tenon
