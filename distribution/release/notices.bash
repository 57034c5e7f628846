# Sourced by ./release: the licences of a release, and the bill of materials of its image. docs/internals/licenses.md describes both.
: "${work:?}"
declare -A option
declare sources built version

# Unpacks the files that describe the image's first layer into $work/image-notices, and fails if a part of etcdctl has no notice.
unpack_image_notices() {
    local image=$sources/distribution/packages/target/tenon-$version-oci.tar layer missing=$work/image-notices/usr/share/doc/etcdctl/without-notice
    layer=$(tar -xOf "$image" manifest.json | jq -r '.[0].Layers[0]')
    mkdir -p "$work/image-notices"
    tar -xOf "$image" "$layer" | tar -xz -C "$work/image-notices" ./etc/os-release ./usr/share/{doc,common-licenses} ./var/lib/dpkg/status.d
    [ ! -e "$missing" ] || fail "etcdctl contains code without a notice: $(paste -sd ' ' "$missing"); see docs/internals/licenses.md"
}

collect_licenses() {
    local home=$sources/distribution/packages/target/runtime/tenon-$version folder=$work/tenon-$version-licenses offer
    unpack_image_notices
    cp -RL "$home/licenses" "$folder"
    cp -RL "$home/runtime/legal" "$folder/openjdk"
    cp -RL "$work/image-notices/usr/share/doc" "$folder/image"
    cp -RL "$work/image-notices/usr/share/common-licenses" "$folder/image"
    chmod -R u+w "$folder"
    for offer in {openjdk,image}/SOURCE-OFFER; do
        grep -qF -e "${option[url]}" "$folder/$offer" || fail "$offer is missing, or does not name the address of the project"
    done
    [ -n "${option[url]}" ] || echo "release: without --url, the offers of source code name no address for requests" >&2
    pack "$work" "tenon-$version-licenses" "$built/tenon-$version-licenses.tar.gz"
}

# Prints the operating system and then its packages. Debian's advisories name source packages: Syft and Grype read them from the qualifier "upstream", and
# Trivy from its properties.
list_debian_components() {
    local system
    # shellcheck source=/dev/null
    system=$(. "$work/image-notices/etc/os-release" && echo "${ID:?} ${VERSION_ID:?}")
    awk 'FNR == 1 && NR > 1 { print "" } /^(Package|Version|Architecture|Source): /' "$work/image-notices/var/lib/dpkg/status.d"/* |
        jq --raw-input --slurp --arg os "${system% *}" --arg release "${system#* }" '
            {type: "operating-system", "bom-ref": "operating-system", name: $os, version: $release},
            (split("\n\n")[] | [split("\n")[] | capture("^(?<key>\\w+): (?<value>.*)")] | from_entries
                | ([.Source // .Package | scan("[^ ()]+")] + [.Version]) as $source
                | @uri "pkg:deb/\($os)/\(.Package)@\(.Version)?arch=\(.Architecture)&distro=\($os)-\($release)&upstream=\($source[:2] | join("@"))" as $purl
                | {type: "library", "bom-ref": $purl, name: .Package, version: .Version, $purl,
                    licenses: [{license: {name: "See /usr/share/doc/\(.Package)/copyright in the image"}}],
                    properties: [{name: "aquasecurity:trivy:SrcName", value: $source[0]}, {name: "aquasecurity:trivy:SrcVersion", value: $source[1]}]})'
}

# Prints etcdctl and then its Go modules.
list_etcdctl_components() {
    local etcdctl_version
    etcdctl_version=$("$(realpath "${option[etcdctl]}")" version | sed -n 's/^etcdctl version: //p')
    jq --raw-input --null-input --arg version "$etcdctl_version" '
        {type: "application", "bom-ref": "etcdctl", name: "etcdctl", $version, purl: "pkg:golang/go.etcd.io/etcd/etcdctl/v3@v\($version)",
            licenses: [{license: {id: "Apache-2.0"}}]},
        (inputs | split(" ") | select(. != ["go.etcd.io/etcd"]) | "pkg:golang/\([.[0], (.[1] // empty | @uri)] | join("@"))" as $purl
            | {type: "library", "bom-ref": $purl, name: .[0], version: .[1], $purl, licenses: [{license: {name: "See /usr/share/doc/etcdctl in the image"}}]}
            | del(.version | nulls))' "$work/image-notices/usr/share/doc/etcdctl/modules"
}

# The image has the components of the archive, packages of Debian, and etcdctl.
list_image_components() {
    unpack_image_notices
    list_debian_components >"$work/debian-components"
    list_etcdctl_components >"$work/etcdctl-components"
    jq --slurpfile debian "$work/debian-components" --slurpfile etcdctl "$work/etcdctl-components" '
        .metadata.component["bom-ref"] as $image | del(.serialNumber) | .metadata.component.type = "container" | .components += $debian + $etcdctl
        | (.dependencies[] | select(.ref == $image) | .dependsOn) += ["operating-system", "etcdctl"]
        | .dependencies += [$debian, $etcdctl | map(.["bom-ref"]) | {ref: .[0], dependsOn: .[1:]}]' \
        "$sources/distribution/packages/target/runtime/tenon-$version/tenon.cdx.json" >"$built/tenon-$version-oci.cdx.json"
}
