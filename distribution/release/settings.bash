# Sourced by ./release: the owner's settings, and the parts of the sources that name them. They are committed, because GitHub shows the README of the tag.
: "${root:?}" "${work:?}"
declare -A option
SETTINGS=distribution/release/settings.json
LOOPBACK='(localhost|127\.0\.0\.1)(:[0-9]+)?(/|$)'

# Prints a setting, or nothing if it is not set. $1: a checkout, $2: the name
setting() {
    [ ! -f "$1/$SETTINGS" ] || jq -r --arg name "$2" '.[$name] // ""' "$1/$SETTINGS"
}

# The messages leave out the values, which may contain a password.
check_options() {
    local name
    for name in url "${DESTINATIONS[@]}"; do
        [ -n "${option[$name]}" ] || continue
        [[ ${option[$name]} != *[@?]* ]] || fail "--$name must have no login and no query; --help names the variables for logins"
        if [[ $name == image || $name == chart ]]; then
            # The tools would send a name without a host to a registry of their choice.
            [[ ${option[$name]} =~ ^(localhost|[a-z0-9-]+[.:][a-z0-9.:-]+)(/[a-z0-9._-]+)+$ ]] ||
                fail "--$name has to be HOST/PATH in lower case, without a tag"
        else
            [[ ${option[$name]} =~ ^(https://|http://$LOOPBACK) || $name:${option[$name]} == url:http://* ]] || fail "--$name has to begin with https://"
            # The addresses become parts of commands, XML and YAML.
            [[ ${option[$name]} =~ ^[][A-Za-z0-9:/._~%+=,-]+$ ]] || fail "--$name has a character that must be percent-encoded"
        fi
    done
    [[ -z ${option[group]} || ${option[group]} =~ ^[a-z0-9_-]+(\.[a-z0-9_-]+)+$ ]] || fail "--group has to be in lower case, such as io.github.owner"
    [[ -z ${option[chart]} || -n ${option[image]} ]] || fail "--chart needs --image, which the chart names"
    [ "${option[central]:+set}" = "${option[central-repository]:+set}" ] || fail "--central and --central-repository need each other"
}

# $1: a checkout with settings, as for the next functions
downloads_url() {
    local files
    files=$(setting "$1" files)
    if [ -n "$files" ]; then echo "$files/$version"; else echo "$(setting "$1" url)/releases/download/v$version"; fi
}

print_archive_commands() {
    cat <<END
Download Tenon for Linux, and start a node on \`localhost:2379\`. It needs no Java. On ARM, replace \`x64\` with \`aarch64\`.

\`\`\`sh
curl -fLO $(downloads_url "$1")/tenon-$version-linux-x64.tar.gz
tar -xzf tenon-$version-linux-x64.tar.gz && cd tenon-$version
bin/tenon
\`\`\`
END
}

# shellcheck disable=SC2016 # The backticks are Markdown.
print_addresses() {
    local image chart site tag
    image=$(setting "$1" image) chart=$(setting "$1" chart) site=$(setting "$1" site)
    # The Compose file names the tag of the default version of etcd.
    tag=$(sed -n 's|.*localhost/tenon:\(v[0-9.]*\)-nonroot.*|\1|p' "$1/distribution/packages/compose/compose.yaml")
    printf '\n| also available | from |\n|---|---|\n'
    [ -z "$image" ] || printf '| container image | `docker pull %s` |\n' "$image:${tag:?}-tenon$version"
    [ -z "$chart" ] || printf '| Helm chart | `helm install tenon oci://%s/tenon --version %s` |\n' "$chart" "$version"
    printf '| Debian package | [amd64](%s), [arm64](%s) |\n' "$(downloads_url "$1")/tenon_${version}_"{amd64,arm64}.deb
    printf '| Java library | `%s:tenon-embedded:%s`, in %s |\n' "$(setting "$1" group)" "$version" "$(print_maven_source "$1")"
    printf '| checksums and sources | [SHA256SUMS](%s/SHA256SUMS), <%s> |\n' "$(downloads_url "$1")" "$(setting "$1" url)"
    [ -z "$site" ] || printf '| manual | <%s/> |\n' "$site"
}

print_maven_source() {
    if [ -n "$(setting "$1" central)" ]; then
        echo 'Maven Central'
    elif [ -n "$(setting "$1" maven)" ]; then
        echo "the repository <$(setting "$1" maven)>"
    else
        echo "[a packed Maven repository]($(downloads_url "$1")/tenon-$version-maven.tar.gz)"
    fi
}

print_chart_readme() {
    local site manual
    site=$(setting "$1" site)
    manual=${site:+$site/clusters.html}
    cat <<END
# Tenon

This chart runs a cluster of Tenon, a key-value store that is compatible with etcd. It needs a default StorageClass.

\`\`\`sh
helm install tenon oci://$(setting "$1" chart)/tenon --version $version
kubectl rollout status statefulset/tenon
kubectl exec tenon-0 -- tenon shell -c status
\`\`\`

[The manual](${manual:-$(setting "$1" url)/blob/v$version/docs/clusters.md}#helm) explains the values.
END
}

# Replaces the marked part of the two pages that say how to install Tenon.
write_addresses() {
    local page block
    version=$(sed -n 's|.*<revision>\(.*\)</revision>.*|\1|p' pom.xml)
    block=$(print_archive_commands .; print_addresses .)
    for page in README.md docs/installing.md; do
        [ "$(grep -cE '^<!-- (install:|end of install)' "$page")" = 2 ] || fail "$page lacks the two comments around its commands for installing"
        BLOCK=$block awk '/^<!-- end of install/ { inside = 0 } !inside { print } /^<!-- install:/ { print "\n" ENVIRON["BLOCK"] "\n"; inside = 1 }' \
            "$page" >"$work/page"
        cp "$work/page" "$page"
    done
    sed -i 's|^\$ \./tenon |$ bin/tenon |' README.md
}

configure() {
    local name previous control=distribution/packages/deb/control/control mailbox='^[^<>[:cntrl:]]+ <[^<>@[:space:]]+@[^<>@[:space:]]+>$'
    [ -n "${option[url]}" ] || fail "configure needs --url"
    [[ ${option[maintainer]} =~ $mailbox ]] || fail "configure needs --maintainer 'NAME <EMAIL>'"
    [[ -z ${option[central]} || -n ${option[group]} ]] || fail "--central needs --group with a namespace that you own, such as io.github.owner"
    require_programs jq
    cd "$root" || exit
    previous=$(setting . group)
    option[group]=${option[group]:-io.tenon}
    for name in url maintainer group github-registry "${DESTINATIONS[@]}"; do
        [ -z "${option[$name]}" ] || jq -n --arg name "$name" --arg value "${option[$name]}" '{($name): $value}'
    done | jq --slurp add >"$SETTINGS"
    write_addresses
    # Both files tell users which dependency to add.
    sed -i -E "s#${previous:-io.tenon}(:tenon-|</groupId>)#${option[group]}\1#g" docs/embedding.md \
        distribution/libraries/embedded/api/src/main/java/io/tenon/embedded/JavaSearch.java
    # A longer group must not make a line of prose exceed the manual's width.
    sed -i -E '/^[^|].{120}/s/(:tenon-embedded`) /\1\n/' docs/embedding.md
    FIELDS="Maintainer: ${option[maintainer]}"$'\n'"Homepage: ${option[url]}" \
        awk '/^Maintainer:/ { $0 = ENVIRON["FIELDS"] } !/^Homepage:/' "$control" >"$work/control"
    cp "$work/control" "$control"
    echo "Wrote $SETTINGS and the addresses. Check them with 'git diff', and commit them."
}

set_version() {
    [[ $1 =~ ^[0-9]+\.[0-9]+\.[0-9]+$ ]] || fail "a version has three numbers, such as 1.2.3"
    require_programs jq
    cd "$root" || exit
    sed -i -E "s#<(revision|tenon\.version)>[0-9.]+<#<\1>$1<#" pom.xml distribution/{template,example-app}/pom.xml
    sed -i -E "s/^(version|appVersion): .*/\1: $1/" distribution/packages/helm/Chart.yaml
    [ -z "$(setting . url)" ] || write_addresses
}
