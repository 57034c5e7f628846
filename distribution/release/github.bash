# Sourced by ./release: attaches the downloads to a release on GitHub. The release stays a draft until it is complete, because an immutable release
# accepts no file afterwards.
: "${work:?}"
declare -A option
declare version commit project_url
GITHUB_PAGE_SIZE=100
github_release='' missing_assets=() incomplete_assets=()

# Sets github_release if the tag has one. The API's lookup by tag does not find drafts.
find_github_release() {
    local page=1 count=$GITHUB_PAGE_SIZE
    while [[ -z $github_release && $count == "$GITHUB_PAGE_SIZE" ]]; do
        call_api github "${option[github]}/releases?per_page=$GITHUB_PAGE_SIZE&page=$((page++))"
        count=$(jq length "$work/answer")
        github_release=$(jq --arg tag "v$version" 'first(.[] | select(.tag_name == $tag))' "$work/answer")
    done
}

plan_github() {
    local assets='[]' name id state
    # GitHub would create a missing tag on the default branch.
    call_api github "${option[github]}/commits/tags/v$version" --header 'Accept: application/vnd.github.sha'
    [ "$(<"$work/answer")" = "$commit" ] || fail "the tag v$version on GitHub is not the commit $commit, so nothing was uploaded"
    find_github_release
    if [ -n "$github_release" ]; then
        call_api github "${option[github]}/releases/$(jq .id <<<"$github_release")/assets?per_page=$GITHUB_PAGE_SIZE"
        assets=$(<"$work/answer")
    fi
    while read -r name; do
        read -r id state <<<"$(jq -r --arg name "$name" '.[] | select(.name == $name) | "\(.id) \(.state)"' <<<"$assets")"
        if [ "$state" = uploaded ]; then
            call_api github "${option[github]}/releases/assets/$id" --location --header 'Accept: application/octet-stream'
            cmp -s "$name" "$work/answer" || refuse_conflict "$name of the GitHub release v$version"
        else
            # An interrupted upload leaves an empty asset, which blocks its name.
            [ -z "$id" ] || incomplete_assets+=("$id")
            missing_assets+=("$name")
        fi
    done < <(list_downloads)
    if [[ ${#missing_assets[@]} != 0 && $(jq .immutable <<<"$github_release") == true ]]; then
        fail "the GitHub release v$version is immutable and lacks ${missing_assets[0]}, so nothing was uploaded. Release a new version"
    fi
}

upload_github() {
    local id name uploads json=(--header 'Content-Type: application/json' --data)
    if [ -z "$github_release" ]; then
        call_api github "${option[github]}/releases" "${json[@]}" "$(jq -n --arg version "$version" --arg docs "$project_url/blob/v$version/docs" '{
            tag_name: "v\($version)", name: "Tenon \($version)", draft: true,
            body: "[Installing](\($docs)/installing.md) describes these files. [Upgrading](\($docs)/upgrading.md) links the changelog."}')"
        github_release=$(<"$work/answer")
    fi
    for id in "${incomplete_assets[@]}"; do
        call_api github "${option[github]}/releases/assets/$id" --request DELETE
    done
    uploads=$(jq -r '.upload_url | split("{")[0]' <<<"$github_release")
    for name in "${missing_assets[@]}"; do
        call_api github "$uploads?name=$name" --request POST --header 'Content-Type: application/octet-stream' --upload-file "$name"
        echo "Uploaded $name to the GitHub release v$version"
    done
    if [ "$(jq .draft <<<"$github_release")" = true ]; then
        call_api github "${option[github]}/releases/$(jq .id <<<"$github_release")" --request PATCH \
            "${json[@]}" "{\"tag_name\": \"v$version\", \"draft\": false, \"make_latest\": \"legacy\"}"
    fi
}
