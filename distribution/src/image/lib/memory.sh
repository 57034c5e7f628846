# shellcheck shell=sh
# Sourced by the scripts in bin: sizes a node or a tool by the memory of the machine and its cgroups. The functions set variables in the place of
# printing, since a process for each would delay the node.

# The JVM's own part of a node under load: classes, compiled code, threads, and buffers of a fixed size. It includes a margin for the kernel's tables and
# sockets. NativeBudget divides what this and the heap leave.
JVM_MIB=120
# The optimizing compiler adds its code and its work space. Classes are private memory, unless the cache of "tenon prepare" has a fixed address.
OPTIMIZER_MIB=32
PRIVATE_CLASSES_MIB=28
# Each processor beyond these adds threads of the collector and of the ports, with their buffers. A node with low memory uses one for each part of its limit.
MIN_PROCESSORS=2
PROCESSOR_MIB=2
LIMIT_MIB_PER_PROCESSOR=128
# The smallest limit that has room for the JVM's part, a useful heap, and the smallest budget. It admits a limit of 256 MB, which is 244 MiB.
MIN_NODE_MIB=240
MIN_NODE_HEAP_MIB=64
# From this limit on, the optimizing compiler fits beside a heap of half the limit.
MIN_OPTIMIZER_LIMIT_MIB=448
# Below this, freed memory goes back to the system at once, which costs processor time.
LOW_MEMORY_MIB=1024
MIN_TOOL_HEAP_MIB=16
USUAL_YOUNG_MIB=96

# Lowers left to the KiB that a cgroup has free. The kernel can drop cached files and names, so they count as free.
# $1: folder of the cgroup, $2: its limit in bytes
apply_group_usage() {
    used=0
    for usage in "$1/memory.current" "$1/memory.usage_in_bytes"; do
        [ -r "$usage" ] && read -r used <"$usage"
    done
    # In version 1, only the figures with this prefix include the groups below.
    prefix=
    [ -e "$1/memory.usage_in_bytes" ] && prefix=total_
    if [ -r "$1/memory.stat" ]; then
        while read -r name count; do
            case $name in
                "${prefix}active_file" | "${prefix}inactive_file" | slab_reclaimable) used=$((used - count)) ;;
            esac
        done <"$1/memory.stat"
    fi
    free=$(($2 > used ? ($2 - used) / 1024 : 0))
    [ -n "$left" ] && [ "$left" -le "$free" ] || left=$free
}

# Lowers processor_quota to the number of processors whose time a cgroup may use. $1: folder of the cgroup
apply_group_quota() {
    quota=
    if [ -r "$1/cpu.max" ]; then
        read -r quota period <"$1/cpu.max"
    elif [ -r "$1/cpu.cfs_quota_us" ]; then
        read -r quota <"$1/cpu.cfs_quota_us"
        read -r period <"$1/cpu.cfs_period_us"
    fi
    case $quota in
        # No quota is "max", or -1 in version 1.
        '' | *[!0-9]*) return ;;
    esac
    quota=$(((quota + period - 1) / period))
    [ -n "$processor_quota" ] && [ "$processor_quota" -le "$quota" ] || processor_quota=$quota
}

# Lowers memory, left and processor_quota by the limits of a group and those above it. $1: folder of a cgroup, $2: the topmost one that this process sees
apply_group_limit() {
    group=$1
    while :; do
        # High is where the kernel begins to slow the process down; the last is version 1's.
        for limit in "$group/memory.max" "$group/memory.high" "$group/memory.limit_in_bytes"; do
            bytes=
            [ -r "$limit" ] && read -r bytes <"$limit"
            case $bytes in
                # No limit at all, as a word or as a number that no machine has.
                '' | *[!0-9]* | ????????????????*) ;;
                *)
                    [ "$((bytes / 1024))" -lt "$memory" ] && memory=$((bytes / 1024))
                    # No process is killed at the high limit, so it sizes the heap and refuses nothing.
                    [ "$limit" = "$group/memory.high" ] && continue
                    [ "$((bytes / 1024))" -lt "$hard_limit" ] && hard_limit=$((bytes / 1024))
                    apply_group_usage "$group" "$bytes"
                    ;;
            esac
        done
        apply_group_quota "$group"
        [ "$group" = "$2" ] && break
        group=${group%/*}
    done
}

# Sets own to the group of this process. $1: a file like /proc/self/cgroup, whose lines are number:controllers:path, $2: a controller, or nothing for version 2
find_own_group() {
    own=
    while IFS=: read -r number controllers path; do
        case $2,$number,$controllers, in
            ,0,, | memory,*,memory,* | cpu,*,cpu,*) own=$path ;;
        esac
    done <"$1"
}

# Lowers memory to the limits of the groups that this process is in. $1: in the place of / for tests
apply_limits() {
    while read -r _ _ _ root point rest; do
        case $rest in
            *' - cgroup2 '*) find_own_group "$1/proc/self/cgroup" '' ;;
            *' - cgroup '*memory*) find_own_group "$1/proc/self/cgroup" memory ;;
            *' - cgroup '*,cpu | *' - cgroup '*,cpu,*) find_own_group "$1/proc/self/cgroup" cpu ;;
            *) continue ;;
        esac
        # What is mounted may be a part of the tree, which begins at root. A container may not see where its own group is: then that part is its own.
        own=${own#"${root%/}"}
        [ -d "$1$point$own" ] || own=
        own=${own%/}
        apply_group_limit "$1$point$own" "$1$point"
    done <"$1/proc/self/mountinfo"
}

# Sets memory to that of the machine in KiB. $1: in the place of / for tests
read_memory() {
    memory=4194304
    [ -r "$1/proc/meminfo" ] || return
    while read -r name kib _; do
        if [ "$name" = MemTotal: ]; then
            memory=$kib
            return
        fi
    done <"$1/proc/meminfo"
}

# Sets memory to the KiB that this process should have at most, hard_limit to the KiB at which it is killed, and left to the KiB that are free under the
# limits of its cgroups, or to nothing if they have no limit. Sets processor_quota to their limit of processors, or to nothing.
# $1: in the place of / for tests
measure_memory() {
    left=
    processor_quota=
    read_memory "$1"
    hard_limit=$memory
    [ -r "$1/proc/self/mountinfo" ] && [ -r "$1/proc/self/cgroup" ] && apply_limits "$1"
}

# Sets heap to TENON_HEAP, or else to a quarter of memory, between 256 MiB and 30 GiB, but never more than half. That is a limit: the heap takes
# memory as the index grows. From 32 GiB on, references would be twice as large.
choose_heap() {
    heap=$((memory / 4096))
    [ "$heap" -lt 256 ] && heap=256
    [ "$heap" -gt 30720 ] && heap=30720
    [ "$heap" -gt $((memory / 2048)) ] && heap=$((memory / 2048))
    heap=${TENON_HEAP:-${heap}m}
    # The JVM knows 1g, but neither the 1Gi of Kubernetes nor the 1GiB and 1GB of Tenon's flags.
    case $heap in
        *[kKmMgGtT]i[bB]) heap=${heap%??} ;;
        *[kKmMgGtT][ibB]) heap=${heap%?} ;;
    esac
}

# Sets heap_mib to heap in MiB.
convert_heap() {
    case $heap in
        *[tT]) heap_mib=$((${heap%?} * 1048576)) ;;
        *[gG]) heap_mib=$((${heap%?} * 1024)) ;;
        *[mM]) heap_mib=${heap%?} ;;
        *[kK]) heap_mib=$((${heap%?} / 1024)) ;;
        *) heap_mib=$((heap / 1048576)) ;;
    esac
}

# Sets given to the operator's options for the JVM. $1: the file of options
read_given_options() {
    given="$JAVA_TOOL_OPTIONS $JDK_JAVA_OPTIONS"
    while read -r line || [ -n "$line" ]; do
        case $line in
            '#'* | -XX:G1MaxNewSizePercent=12* | -XX:MinHeapFreeRatio=25* | -XX:MaxHeapFreeRatio=45*) ;;
            *) given="$given $line" ;;
        esac
    done <"$1"
    given="$given $TENON_JAVA_OPTS $_JAVA_OPTIONS"
}

# Sets young_options. From a heap of 256 MiB on, a busy node may use a quarter of it for new objects, but only 96 MiB or a 64th, whichever is more (ADR 30).
# An operator's own options for the collector or its sizes turn this off. So does an unusual size, which the JVM explains better.
# $1: the file of options
choose_young() {
    young_options=
    case ${heap%[kKmMgGtT]} in
        '' | 0* | *[!0-9]*) return ;;
    esac
    read_given_options "$1"
    case $TENON_TUNING$given in
        small* | *-Xm[nx]* | *NewSize* | *NewRatio* | *MaxHeapSize* | *HeapFreeRatio* | *+UseSerialGC* | *+UseParallelGC* | *+UseZGC* | *+UseShenandoahGC*)
            return
            ;;
    esac
    convert_heap
    [ "$heap_mib" -ge 256 ] || return 0
    young_mib=$((heap_mib / 64))
    [ "$young_mib" -ge "$USUAL_YOUNG_MIB" ] || young_mib=$((heap_mib / 4 < USUAL_YOUNG_MIB ? heap_mib / 4 : USUAL_YOUNG_MIB))
    young_options="-XX:MaxNewSize=${young_mib}m -Dtenon.young.mib=$young_mib"
}

# Sets processors to the number that a node with low memory uses. A container without a CPU limit sees all processors of its host, so the memory limits them.
# An operator's own number stays. $1: the file of options
choose_processors() {
    read_given_options "$1"
    case $given in
        *-XX:ActiveProcessorCount=[1-9]*)
            processors=${given##*-XX:ActiveProcessorCount=}
            processors=${processors%%[!0-9]*}
            [ -z "$processors" ] || return 0
            ;;
    esac
    processors=$((memory_mib / LIMIT_MIB_PER_PROCESSOR))
    [ "$processors" -ge "$MIN_PROCESSORS" ] || processors=$MIN_PROCESSORS
    # GNU's nproc would print the values of these variables.
    for available in $processor_quota $(OMP_NUM_THREADS='' OMP_THREAD_LIMIT='' nproc 2>/dev/null); do
        [ "$available" -ge "$processors" ] || processors=$available
    done
}

# Lowers the default heap to the memory that the JVM's part leaves. As in NativeBudget, a heap needs 1/32 more for the collector, and 1/4 for the budget.
fit_heap() {
    [ -z "$TENON_HEAP" ] || return 0
    fitting_mib=$(((memory_mib - jvm_mib) * 32 / 41))
    [ "$fitting_mib" -ge "$MIN_NODE_HEAP_MIB" ] || fitting_mib=$MIN_NODE_HEAP_MIB
    convert_heap
    [ "$heap_mib" -le "$fitting_mib" ] || heap=${fitting_mib}m
}

# Keeps the JVM's own part of a node small if memory is low, lowers the default heap until it fits, and sets memory_options to the figures for NativeBudget.
# Sets low_memory_options to a file of options, or to nothing. An operator's own settings stay.
# $1: the folder lib/jvm, $2: the option that names the AOT cache, or nothing, $3: the file of options
fit_node() {
    memory_mib=$((memory / 1024))
    [ "$memory_mib" -ge "$MIN_OPTIMIZER_LIMIT_MIB" ] || TENON_TUNING=${TENON_TUNING:-small}
    jvm_mib=$JVM_MIB
    [ "$TENON_TUNING" = small ] || jvm_mib=$((jvm_mib + OPTIMIZER_MIB))
    [ -n "$2" ] && [ "$TENON_TUNING" = small ] || jvm_mib=$((jvm_mib + PRIVATE_CLASSES_MIB))
    low_memory_options=
    processor_option=
    if [ "$memory_mib" -lt "$LOW_MEMORY_MIB" ]; then
        low_memory_options=$1/low-memory.options
        # glibc has eight arenas for each processor, and keeps freed blocks of up to 32 MiB in each.
        export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-2}" MALLOC_MMAP_THRESHOLD_="${MALLOC_MMAP_THRESHOLD_:-131072}"
        choose_processors "$3"
        processor_option=" -XX:ActiveProcessorCount=$processors"
        [ "$processors" -le "$MIN_PROCESSORS" ] || jvm_mib=$((jvm_mib + (processors - MIN_PROCESSORS) * PROCESSOR_MIB))
    else
        # Without fixed thresholds, each arena keeps up to 64 MiB at its end, where no trim returns it (ADR 30).
        export MALLOC_MMAP_THRESHOLD_="${MALLOC_MMAP_THRESHOLD_:-33554432}" MALLOC_TRIM_THRESHOLD_="${MALLOC_TRIM_THRESHOLD_:-1048576}"
    fi
    fit_heap
    memory_options="-Dtenon.limit.mib=$memory_mib -Dtenon.jvm.mib=$jvm_mib$processor_option"
}

# Ends the script if the kernel would kill a node soon after it is ready.
require_node_memory() {
    [ "$((hard_limit / 1024))" -ge "$MIN_NODE_MIB" ] || [ "$TENON_MEMORY_CHECK" = off ] && return
    echo "tenon: a node needs at least $MIN_NODE_MIB MiB of memory, and the limit of this container, service or machine is $((hard_limit / 1024)) MiB." \
        "Raise the limit. TENON_MEMORY_CHECK=off starts the node anyway, and the kernel may then kill it." >&2
    exit 1
}

# Keeps a tool from taking the memory of a node in the same cgroup: lowers heap and sets tool_options, or ends the script. The tool gets half of what is free
# beyond its minimum, and the node keeps the other half. $1: name of the tool, $2: the MiB that it needs with the smallest heap
fit_tool() {
    tool_options=
    # If memory runs out all the same, the kernel is to kill the tool first. Not every system has this file.
    { echo 1000 >/proc/self/oom_score_adj; } 2>/dev/null
    [ -n "$left" ] && [ "$TENON_MEMORY_CHECK" != off ] || return 0
    if [ "$((left / 1024))" -lt "$2" ]; then
        echo "tenon: $1 needs $2 MiB of free memory, and $((left / 1024)) MiB are left under the limit of this container or service. Run it in a container" \
            "of its own, or raise the limit. TENON_MEMORY_CHECK=off runs it anyway, and the kernel may then kill a node under the same limit." >&2
        exit 1
    fi
    convert_heap
    fitting_mib=$((MIN_TOOL_HEAP_MIB + (left / 1024 - $2) / 2))
    if [ "$heap_mib" -gt "$fitting_mib" ]; then
        [ -z "$TENON_HEAP" ] || echo "tenon: $1 gets a heap of $fitting_mib MiB in the place of TENON_HEAP=$TENON_HEAP, because no more memory is free." >&2
        heap=${fitting_mib}m
        # The optimizing compiler takes tens of MiB beside the heap.
        tool_options=-XX:TieredStopAtLevel=1
    fi
}
