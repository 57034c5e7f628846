# Sourced by ./release: builds the artifacts of a tag.
: "${root:?}" "${work:?}"
declare -A option
sources=$work/sources
built=$work/artifacts

# The modules whose artifacts other projects use, with their dependencies and their parents.
MAVEN_MODULES=(.:tenon kernel:tenon-kernel kernel/wire:tenon-wire kernel/api:tenon-api kernel/testkit:tenon-testkit kernel/servers:tenon-servers
    distribution/embedded/api:tenon-embedded distribution/embedded/runtime:tenon-embedded-runtime)

# A clone has neither uncommitted changes nor files of earlier builds. Sets commit, commit_seconds and version. $1: the tag
check_out() {
    commit=$(git -C "$root" rev-parse --quiet --verify "refs/tags/$1^{commit}") || fail "there is no tag $1"
    version=$(git -C "$root" show "$commit:pom.xml" | sed -n 's|.*<revision>\(.*\)</revision>.*|\1|p')
    [ "$1" = "v$version" ] || fail "the sources of $1 have the version ${version:-of no release}, and the tag has to be v and that version"
    commit_seconds=$(git -C "$root" log -1 --no-show-signature --format=%ct "$commit")
    git clone --quiet --no-checkout --config core.autocrlf=false "$root" "$sources"
    git -C "$sources" checkout --quiet --detach "$commit"
}

build_site() {
    (cd "$sources" && SOURCE_DATE_EPOCH=$commit_seconds distribution/site/build "$work/tenon-$version-site")
    pack "$work" "tenon-$version-site" "$built/tenon-$version-site.tar.gz"
}

# One run makes all packages, so they share one training. The archive without a runtime gets no cache, which would fit only this machine's JDK.
run_maven() {
    local aot=${option[aot]} etcdctl jdk
    if [ -f "$aot" ]; then
        mkdir "$work/aot"
        tar -xzf "$aot" -C "$work/aot" --strip-components 2 --wildcards "tenon-$version/aot/*.aot"
        aot=$(echo "$work"/aot/*.aot)
    fi
    etcdctl=$(realpath "${option[etcdctl]}")
    jdk=$(find_jdk)
    (cd "$sources" && JAVA_HOME=$jdk mvn --batch-mode --no-transfer-progress -Prelease -Dserver -Dembedded -Dcontainer -Ddeb -Daot.phase=none \
        "-Daot=$aot" "-Detcdctl=$etcdctl" ${option[url]:+"-Dtenon.url=${option[url]}"} package)
}

collect_packages() {
    local target=$sources/distribution/packages/target
    cp "$target/tenon-$version"-linux-*.{tar.gz,cdx.json} "$target/tenon-$version-oci.tar" "$target/tenon_$version"_*.deb "$built"
    cp -RL "$target/runtime/tenon-$version/licenses" "$work/tenon-$version-licenses"
    cp -RL "$target/runtime/tenon-$version/runtime/legal" "$work/tenon-$version-licenses/openjdk"
    chmod -R u+w "$work/tenon-$version-licenses"
    pack "$work" "tenon-$version-licenses" "$built/tenon-$version-licenses.tar.gz"
}

# Maven's own archive without a runtime lacks the licences of the libraries, and does not trust the files of root.
build_plain_archive() {
    local full=$sources/distribution/packages/target/runtime/tenon-$version home=$work/plain/tenon-$version
    mkdir -p "$home"
    tar -c -C "$full" --exclude ./runtime --exclude ./aot . | tar -x -C "$home"
    jq 'del(.components[] | select(.name == "openjdk"))' "$full/tenon.cdx.json" >"$home/tenon.cdx.json"
    sed -i '/^openjdk:/d' "$home/licenses/README"
    pack "$work/plain" "tenon-$version" "$built/tenon-$version.tar.gz"
}

# The sources include the Compose file and the template of a bundle.
pack_sources() {
    git -C "$sources" -c tar.umask=022 archive --prefix "tenon-$version-sources/" "$commit" | gzip -n >"$built/tenon-$version-sources.tar.gz"
}

# The image has the components of the archive, packages of Debian, and etcdctl.
list_image_components() {
    local image=$built/tenon-$version-oci.tar layer etcdctl_version
    layer=$(tar -xOf "$image" manifest.json | jq -r '.[0].Layers[0]')
    etcdctl_version=$("$(realpath "${option[etcdctl]}")" version | sed -n 's/^etcdctl version: //p')
    tar -xOf "$image" "$layer" | tar -xzO --wildcards './var/lib/dpkg/status.d/*' |
        awk '/^Package: / { name = $2 } /^Version: / { print name, $2 }' >"$work/debian-packages"
    jq --rawfile debian "$work/debian-packages" --arg etcdctl "$etcdctl_version" '
        del(.serialNumber) | .metadata.component.type = "container" | .components += [
            ($debian | rtrimstr("\n") | split("\n")[] | split(" ") as [$name, $version] | {type: "library", $name, $version,
                purl: @uri "pkg:deb/debian/\($name)@\($version)", licenses: [{license: {name: "See /usr/share/doc/\($name)/copyright in the image"}}]}),
            {type: "application", name: "etcdctl", version: $etcdctl, purl: "pkg:golang/go.etcd.io/etcd/etcdctl/v3@v\($etcdctl)",
                licenses: [{license: {id: "Apache-2.0"}}]}]' "$built/tenon-$version"-linux-*.cdx.json >"$built/tenon-$version-oci.cdx.json"
}

# The annotation makes the chart use the tags of this release. With the tags that all releases share, "helm upgrade" would leave the pods as they are.
build_chart() {
    cp -R "$sources/distribution/packages/helm" "$work/tenon"
    grep -qxF "version: $version" "$work/tenon/Chart.yaml" || fail "the chart does not have the version $version; run set-version before tagging"
    printf 'annotations:\n  tenon.io/tag-suffix: -tenon%s\n' "$version" >>"$work/tenon/Chart.yaml"
    cp "$sources/LICENSE" "$work/tenon"
    pack "$work" tenon "$built/tenon-$version-chart.tgz"
}

# The archive has the layout of a Maven repository, so it serves as one when it is unpacked.
collect_maven_artifacts() {
    local module name folder file algorithm
    for module in "${MAVEN_MODULES[@]}"; do
        name=${module#*:}
        folder=$work/tenon-$version-maven/io/tenon/$name/$version
        install -D -m 644 "$sources/${module%:*}/target/published.pom" "$folder/$name-$version.pom"
        grep -q '<packaging>pom</packaging>' "$folder/$name-$version.pom" || cp "$sources/${module%:*}/target/$name-$version"*.jar "$folder"
        # This jar contains the server's libraries.
        [ "$name" != tenon-embedded ] || cp "$built/tenon-$version-licenses.tar.gz" "$folder/$name-$version-licenses.tar.gz"
        for file in "$folder"/*; do
            for algorithm in md5 sha1 sha256; do
                "${algorithm}sum" <"$file" | cut -d ' ' -f 1 >"$file.$algorithm"
            done
        done
    done
    pack "$work" "tenon-$version-maven" "$built/tenon-$version-maven.tar.gz"
}

# $1: the tag, $2: the folder to make
build() {
    [ ! -e "$2" ] || fail "$2 exists. If it has a release, 'release publish' uploads it; a new build has other bytes unless --aot names its archive"
    [[ -f ${option[etcdctl]} && -x ${option[etcdctl]} ]] || fail "--etcdctl has to name etcd's client, which the probes of the image need"
    [[ ${option[aot]} =~ ^(train|short|none)$ || -f ${option[aot]} ]] || fail "--aot is train, short, none, or an archive"
    require_programs git mvn jq unzip umoci busybox mkdocs
    check_out "$1"
    mkdir -p "$built" "$(dirname "$2")"
    [ -w "$(dirname "$2")" ] || fail "cannot write to $(dirname "$2")"
    build_chart
    build_site
    pack_sources
    run_maven
    collect_packages
    build_plain_archive
    list_image_components
    collect_maven_artifacts
    jq -n --arg version "$version" --arg commit "$commit" --argjson commitSeconds "$commit_seconds" --arg url "${option[url]}" \
        '{$version, $commit, $commitSeconds, $url}' >"$built/release.json"
    (cd "$built" && sha256sum release.json tenon* >SHA256SUMS)
    mv -T "$built" "$2"
    echo "Built Tenon $version of the commit $commit in $2"
}
