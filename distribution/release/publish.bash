# Sourced by ./release: publishes a folder of artifacts. Each destination is first compared with the folder, which adds the missing parts to a plan. The
# uploads begin only if no destination has other content under a name of this version.
: "${work:?}" "${LOOPBACK:?}"
declare -A option
missing_tags=() missing_chart='' missing_files=()

require_clients() {
    require_programs jq ${option[image]:+skopeo} ${option[chart]:+helm}
    [ -z "${option[maven]}${option[files]}${option[github]}${option[central]}${option[site]}" ] || require_programs curl
}

check_uploads() {
    [[ -z ${TENON_REGISTRY_LOGIN:-} || -z ${option[image]} || -z ${option[chart]} || ${option[image]%%/*} == "${option[chart]%%/*}" ]] ||
        fail "--image and --chart must have the same host, because both get TENON_REGISTRY_LOGIN"
    [[ -z ${option[github]} || -n ${TENON_GITHUB_TOKEN:-} ]] || fail "--github needs TENON_GITHUB_TOKEN"
    # The workflow uses the repository's token when the secret for the registry is missing.
    if [[ -n ${option[image]} && -n ${TENON_GITHUB_TOKEN:-} && ${TENON_REGISTRY_LOGIN:-} == *":$TENON_GITHUB_TOKEN" ]]; then
        [ "${option[image]%%/*}" = "${option[github-registry]:-$(setting "$root" github-registry)}" ] ||
            fail "${option[image]%%/*} would get GitHub's token, but is not the host of --github-registry. Put its own login into TENON_REGISTRY_LOGIN"
    fi
    if [ -n "${option[central]}" ]; then
        [[ -n ${TENON_CENTRAL_LOGIN:-} && -n ${TENON_SIGNING_KEY:-} ]] || fail "--central needs TENON_CENTRAL_LOGIN and TENON_SIGNING_KEY"
        require_programs gpg gpg-agent zip
    fi
    require_clients
}

# Logins go into files in the private working folder, because every user of the machine can read command lines.
write_logins() {
    local name variable
    printf %s "${TENON_REGISTRY_LOGIN:-}" | jq --raw-input --slurp --arg image "${option[image]%%/*}" --arg chart "${option[chart]%%/*}" \
        '{auths: (if . == "" then {} else {($image): {auth: @base64}, ($chart): {auth: @base64}} | del(.[""]) end)}' >"$work/registry-logins.json"
    for name in maven files; do
        variable=TENON_${name^^}_LOGIN
        printf %s "${!variable:-}" | jq --raw-input --slurp --raw-output 'select(. != "") | "user = \(@json)"' >"$work/$name.curlrc"
    done
    printf %s "${TENON_GITHUB_TOKEN:-}" | jq --raw-input --raw-output '"header = \("Authorization: Bearer " + . | @json)"' >"$work/github.curlrc"
    printf %s "${TENON_CENTRAL_LOGIN:-}" | jq --raw-input --raw-output '"header = \("Authorization: Bearer " + @base64 | @json)"' >"$work/central.curlrc"
}

# Prints true or false. $1: a name in a registry
needs_tls() {
    if [[ $1 =~ ^$LOOPBACK ]]; then echo false; else echo true; fi
}

# Prints the manifest of a tag, or nothing if the registry says that it lacks the tag. $1: the name with the tag, the rest: options of skopeo
inspect() {
    skopeo inspect --raw "${@:2}" --authfile "$work/registry-logins.json" "--tls-verify=$(needs_tls "$1")" "docker://$1" 2>"$work/error" ||
        grep -qE 'reading manifest .*(manifest unknown|name unknown|not found)' "$work/error" ||
        fail "cannot read $1: $(<"$work/error"). Check the login; some registries also need the repository to be created first"
}

digest() {
    sha256sum | sed 's/^/sha256:/; s/ .*//'
}

refuse_conflict() {
    fail "$1 is published with other content, so nothing was uploaded. Publish the folder of the first attempt, or release a new version"
}

plan_image() {
    local tag expected published
    while read -r tag expected; do
        inspect "${option[image]}:$tag" >"$work/manifest"
        if [ ! -s "$work/manifest" ]; then
            missing_tags+=("$tag")
        elif [ "$(digest <"$work/manifest")" != "$expected" ]; then
            [[ $tag != *-tenon* ]] || refuse_conflict "${option[image]}:$tag"
            # All releases share this tag, and it follows the newest.
            published=$(inspect "${option[image]}:$tag" --config |
                jq -r '.config.Labels | select(.["org.opencontainers.image.title"] == "Tenon") | .["org.opencontainers.image.version"]')
            [[ -n $published && $published != "$version" ]] ||
                fail "${option[image]}:$tag has an image that belongs to no other release, so nothing was uploaded. If an earlier attempt has" \
                    "published it, publish the folder of that attempt. Otherwise name another repository, or delete the tag. Note that" \
                    "\"skopeo delete\" also deletes all other tags of the same image"
            if printf '%s\n' "$published" "$version" | sort --version-sort --check=quiet; then
                missing_tags+=("$tag")
            else
                echo "${option[image]}:$tag stays at the newer version $published"
            fi
        fi
    done <"$work/tags"
}

# $1: the folder of the chart, $2: the repository of the image
set_chart_image() {
    sed -i "/^image:/,/^\$/s|^  repository: .*|  repository: $2|" "$1/values.yaml"
    grep -qxF "  repository: $2" "$1/values.yaml" || fail "cannot set image.repository in the chart"
}

prepare_chart() {
    mkdir "$work/chart"
    tar -xzf "tenon-$version-chart.tgz" -C "$work/chart" --no-same-owner
    set_chart_image "$work/chart/tenon" "${option[image]}"
    pack "$work/chart" tenon "$work/chart.tgz"
}

plan_chart() {
    local published
    published=$(inspect "${option[chart]}/tenon:$version" | jq -r '.layers[0].digest')
    if [ -z "$published" ]; then
        missing_chart=$work/chart.tgz
    elif [ "$published" != "$(digest <"$work/chart.tgz")" ]; then
        refuse_conflict "${option[chart]}/tenon:$version"
    fi
}

# Prints the status, and leaves the body in the file "answer". $1: the destination whose login is sent, or "anonymous", $2: the URL, the rest: options of curl
request() {
    local login=() protocols=https
    [ "$1" = anonymous ] || login=(--config "$work/$1.curlrc")
    [[ ! $2 =~ ^http://$LOOPBACK ]] || protocols+=,http
    : >"$work/answer"
    curl --disable "${login[@]}" --proto "=$protocols" --silent --show-error --globoff --connect-timeout 30 --speed-time 120 --output "$work/answer" \
        --write-out '%{http_code}' "${@:3}" "$2"
}

# Ends the script with the service's explanation unless the request succeeds. Arguments as for request.
call_api() {
    local status
    status=$(request "$@") || status=missing
    [[ $status == 2?? ]] || fail "the request to $2 has failed: the status is $status. $(head -c 1000 "$work/answer" | tr -cd '[:print:]')"
}

# Fails if the server lacks the file, and ends the script after any other error. $1: maven or files, $2: the path
download() {
    local status
    status=$(request "$1" "${option[$1]}/$2" --location) || fail "cannot read ${option[$1]}/$2"
    [[ $status == 200 || $status == 404 ]] || fail "cannot read ${option[$1]}/$2: the status is $status"
    [ "$status" = 200 ]
}

# $1: maven or files, $2: the path, $3: the local file
upload() {
    local status
    status=$(request "$1" "${option[$1]}/$2" --upload-file "$3") || status=missing
    [[ $status == 2?? ]] || fail "cannot upload ${option[$1]}/$2: the status is $status. 'release publish' with the same folder continues"
    echo "Uploaded ${option[$1]}/$2"
}

# Arguments as for upload.
plan_file() {
    if ! download "$1" "$2"; then
        missing_files+=("$1 $2 $3")
    elif [[ $2 =~ \.(md5|sha1|sha256)$ ]]; then
        # Some repositories compute the checksums themselves, and write them without the end of the line.
        grep -qFf "$3" "$work/answer" || refuse_conflict "${option[$1]}/$2"
    else
        cmp -s "$3" "$work/answer" || refuse_conflict "${option[$1]}/$2"
    fi
}

# $1: the artifact, $2: its other versions, one in each line
print_maven_metadata() {
    local versions
    mapfile -t versions < <(printf '%s\n' ${2:+"$2"} "$version" | sort --version-sort --unique)
    cat <<END
<?xml version="1.0" encoding="UTF-8"?>
<metadata>
  <groupId>$group</groupId>
  <artifactId>$1</artifactId>
  <versioning>
    <release>${versions[-1]}</release>
    <versions>$(printf '<version>%s</version>' "${versions[@]}")</versions>
    <lastUpdated>$(date --utc +%Y%m%d%H%M%S)</lastUpdated>
  </versioning>
</metadata>
END
}

# The list of an artifact's versions keeps the earlier ones. $1: the artifact
plan_maven_metadata() {
    local path=${group//.//}/$1/maven-metadata.xml file=$work/$1-metadata.xml earlier='' algorithm
    if download maven "$path"; then
        earlier=$(tr '<' '\n' <"$work/answer" | sed -n 's/^version>//p')
    fi
    if grep -qxF "$version" <<<"$earlier"; then
        cp "$work/answer" "$file"
    else
        print_maven_metadata "$1" "$earlier" >"$file"
        missing_files+=("maven $path $file")
    fi
    for algorithm in md5 sha1; do
        "${algorithm}sum" <"$file" | cut -d ' ' -f 1 >"$file.$algorithm"
        if ! download maven "$path.$algorithm" || ! grep -qFf "$file.$algorithm" "$work/answer"; then
            missing_files+=("maven $path.$algorithm $file.$algorithm")
        fi
    done
}

plan_maven() {
    local folder file
    for folder in "$work/maven/${group//.//}"/*; do
        for file in "$folder/$version"/*; do
            plan_file maven "${file#"$work/maven/"}" "$file"
        done
        plan_maven_metadata "${folder##*/}"
    done
}

# The checksums come last, so a folder that has them is complete.
plan_files() {
    local name
    while read -r _ name; do
        plan_file files "$version/$name" "$name"
    done <SHA256SUMS
    plan_file files "$version/SHA256SUMS" SHA256SUMS
}

# The image comes before the chart that names it.
upload_missing() {
    local tag entry destination path file plain=()
    for tag in "${missing_tags[@]}"; do
        skopeo copy --quiet --all --preserve-digests --authfile "$work/registry-logins.json" "--dest-tls-verify=$(needs_tls "${option[image]}")" \
            "oci:$work/image:$tag" "docker://${option[image]}:$tag"
        echo "Uploaded ${option[image]}:$tag"
    done
    if [ -n "$missing_chart" ]; then
        [ "$(needs_tls "${option[chart]}")" = true ] || plain=(--plain-http)
        helm push --registry-config "$work/registry-logins.json" "${plain[@]}" "$missing_chart" "oci://${option[chart]}"
    fi
    for entry in "${missing_files[@]}"; do
        read -r destination path file <<<"$entry"
        upload "$destination" "$path" "$file"
    done
}

# Checks a folder, and reads its description. $1: the folder
# shellcheck disable=SC2034 # The other files read the variables.
read_release() {
    [ -f "$1/SHA256SUMS" ] || fail "$1 has no release: 'release build' makes one"
    (cd "$1" && sha256sum --check --strict --quiet SHA256SUMS) || fail "the files in $1 are not those that were built"
    version=$(jq -r .version "$1/release.json")
    commit=$(jq -r .commit "$1/release.json")
    commit_seconds=$(jq -r .commitSeconds "$1/release.json")
    project_url=$(jq -r .url "$1/release.json")
    group=$(jq -r '.group // "io.tenon"' "$1/release.json")
}

# Enters a folder, and puts its artifacts into the working folder in the form that the destinations get. $1: the folder
open_release() {
    read_release "$1"
    cd "$1" || exit
    [[ -n $project_url || -z ${option[github]}${option[central]} ]] || fail "--github and --central need a release that was built with --url"
    [ -z "${option[image]}" ] || prepare_image
    [ -z "${option[chart]}" ] || prepare_chart
    if [ -n "${option[maven]}${option[central]}" ]; then
        mkdir "$work/maven"
        tar -xzf "tenon-$version-maven.tar.gz" -C "$work/maven" --strip-components 1 --no-same-owner
    fi
}

# A private destination may be intended, so it is no failure. $1: the folder
publish() {
    local name
    check_uploads
    open_release "$1"
    write_logins
    for name in image chart maven files github central; do
        [ -z "${option[$name]}" ] || "plan_$name"
    done
    # Central comes first: if it refuses the group or a POM, the version is still unused everywhere.
    [ -z "${option[central]}" ] || upload_central
    upload_missing
    # GitHub announces a release, so that comes last.
    [ -z "${option[github]}" ] || upload_github
    read_anonymously
}
