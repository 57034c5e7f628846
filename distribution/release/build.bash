# Sourced by ./release: builds the artifacts of a tag.
: "${root:?}" "${work:?}"
declare -A option
sources=$work/sources
built=$work/artifacts

# The modules whose artifacts other projects use, with their dependencies and their parents.
MAVEN_MODULES=(.:tenon kernel:tenon-kernel kernel/wire:tenon-wire kernel/api:tenon-api kernel/testkit:tenon-testkit kernel/servers:tenon-servers
    bundles/lib-storage:tenon-lib-storage distribution/libraries/embedded/api:tenon-embedded distribution/libraries/embedded/runtime:tenon-embedded-runtime)

# A clone has neither uncommitted changes nor files of earlier builds. Sets commit, commit_seconds and version. $1: the tag
check_out() {
    commit=$(git -C "$root" rev-parse --quiet --verify "refs/tags/$1^{commit}") || fail "there is no tag $1"
    version=$(git -C "$root" show "$commit:pom.xml" | sed -n 's|.*<revision>\(.*\)</revision>.*|\1|p')
    [ "$1" = "v$version" ] || fail "the sources of $1 have the version ${version:-of no release}, and the tag has to be v and that version"
    commit_seconds=$(git -C "$root" log -1 --no-show-signature --format=%ct "$commit")
    git clone --quiet --no-checkout --config core.autocrlf=false "$root" "$sources"
    git -C "$sources" checkout --quiet --detach "$commit"
}

# The README of the tag names the settings, so an option must not contradict them.
apply_settings() {
    local name value
    for name in url group; do
        value=$(setting "$sources" "$name")
        [[ -z $value || -z ${option[$name]} || ${value,,} == "${option[$name],,}" ]] ||
            fail "the tag is configured with --$name $value; run 'release configure' before tagging"
        option[$name]=${value:-${option[$name]}}
    done
    option[group]=${option[group]:-io.tenon}
    if [ -n "$(setting "$sources" url)" ]; then
        grep -qF "$(downloads_url "$sources")/" "$sources/README.md" ||
            fail "the README does not name the downloads of $version; run set-version before tagging"
    fi
}

build_site() {
    (cd "$sources" && SOURCE_DATE_EPOCH=$commit_seconds distribution/release/site/build "$work/tenon-$version-site")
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
    (cd "$sources" && JAVA_HOME=$jdk TENON_PROJECT_URL=${option[url]} TENON_IMAGE_REVISION=$commit \
        mvn --batch-mode --no-transfer-progress -Prelease -Dserver -Dembedded -Dcontainer -Ddeb -Daot.phase=none \
        "-Daot=$aot" "-Detcdctl=$etcdctl" ${option[url]:+"-Dtenon.url=${option[url]}"} package)
}

collect_packages() {
    local target=$sources/distribution/packages/target
    cp "$target/tenon-$version"-linux-*.{tar.gz,cdx.json} "$target/tenon-$version-oci.tar" "$target/tenon_$version"_*.deb "$built"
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

# The annotation makes the chart use the tags of this release. With the tags that all releases share, "helm upgrade" would leave the pods as they are.
build_chart() {
    local image site
    image=$(setting "$sources" image)
    site=$(setting "$sources" site)
    cp -R "$sources/distribution/packages/helm" "$work/tenon"
    grep -qxF "version: $version" "$work/tenon/Chart.yaml" || fail "the chart does not have the version $version; run set-version before tagging"
    printf 'annotations:\n  tenon.io/tag-suffix: -tenon%s\n' "$version" >>"$work/tenon/Chart.yaml"
    # Helm turns the first source into the annotation that links the chart to its repository.
    [ -z "${option[url]}" ] || printf 'home: %s\nsources: ["%s"]\n' "${site:-${option[url]}}" "${option[url]}" >>"$work/tenon/Chart.yaml"
    [ -z "$image" ] || set_chart_image "$work/tenon" "$image"
    [ -z "$(setting "$sources" chart)" ] || print_chart_readme "$sources" >"$work/tenon/README.md"
    cp "$sources/LICENSE" "$work/tenon"
    pack "$work" tenon "$built/tenon-$version-chart.tgz"
}

# Prints a POM with the published group. Each POM states the elements that Maven Central requires, because Maven would append the module's name to an
# inherited address. $1: the POM that the build has written
print_published_pom() {
    local url=${option[url]} elements=''
    grep -q '<licenses>' "$1" || elements=$(sed -n '/<licenses>/,/<\/licenses>/p' "$sources/pom.xml")$'\n'
    if [ -n "$url" ] && ! grep -q '<scm>' "$1"; then
        elements+="  <url>$url</url>
  <scm><url>$url</url><connection>scm:git:$url.git</connection></scm>
  <developers><developer><name>The Tenon project</name><url>$url</url></developer></developers>
"
    fi
    sed -e "s|<groupId>io\.tenon</groupId>|<groupId>${option[group]}</groupId>|g" -e "${url:+s|<tenon\.url>[^<]*|<tenon.url>$url|}" "$1" |
        ELEMENTS=$elements awk '{ print } /<\/description>/ && !added++ { printf "%s", ENVIRON["ELEMENTS"] }'
}

# The archive has the layout of a Maven repository, so it serves as one when it is unpacked.
collect_maven_artifacts() {
    local module name folder file algorithm
    for module in "${MAVEN_MODULES[@]}"; do
        name=${module#*:}
        folder=$work/tenon-$version-maven/${option[group]//.//}/$name/$version
        mkdir -p "$folder"
        print_published_pom "$sources/${module%:*}/target/published.pom" >"$folder/$name-$version.pom"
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

# Gives the architecture's files names that can share a folder with those of another one, and describes the release. $1: amd64 or arm64
finish_folder() {
    local name
    for name in oci.tar oci.cdx.json licenses.tar.gz; do
        mv "$built/tenon-$version-$name" "$built/tenon-$version-${name/./-$1.}"
    done
    jq -n --arg version "$version" --arg commit "$commit" --argjson commitSeconds "$commit_seconds" --arg url "${option[url]}" \
        --arg group "${option[group]}" --arg architecture "$1" '{$version, $commit, $commitSeconds, $url, $group, architectures: [$architecture]}' \
        >"$built/release.json"
    write_checksums "$built"
}

write_checksums() {
    (cd "$1" && sha256sum release.json tenon* >SHA256SUMS)
}

# $1: the tag, $2: the folder to make
build() {
    [ ! -e "$2" ] || fail "$2 exists. If it has a release, 'release publish' uploads it; a new build has other bytes unless --aot names its archive"
    [[ -f ${option[etcdctl]} && -x ${option[etcdctl]} ]] || fail "--etcdctl has to name etcd's client, which the probes of the image need"
    [[ ${option[aot]} =~ ^(train|short|none)$ || -f ${option[aot]} ]] || fail "--aot is train, short, none, or an archive"
    require_programs git mvn jq unzip umoci busybox mkdocs
    check_out "$1"
    apply_settings
    mkdir -p "$built" "$(dirname "$2")"
    [ -w "$(dirname "$2")" ] || fail "cannot write to $(dirname "$2")"
    build_chart
    pack_sources
    run_maven
    build_site
    collect_packages
    collect_licenses
    build_plain_archive
    list_image_components
    collect_maven_artifacts
    finish_folder "$(dpkg --print-architecture)"
    mv -T "$built" "$2"
    echo "Built Tenon $version of the commit $commit in $2"
}
