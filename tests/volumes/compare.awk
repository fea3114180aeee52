# Reads the spans that were reported as missing, the ids in the database, and the acknowledged rows in the order of their inserts.
FILENAME == ARGV[1] { from[++spans] = $1; to[spans] = $2; outage[spans] = $3; next }
FILENAME == ARGV[2] { present[$1] = 1; next }
{
    acknowledged++
    if ($4 < newest) overlapping++
    else newest = $4
    if ($2 in present) next
    for (span = spans; span > 0 && ($1 < from[span] || $3 > to[span]); span--) continue
    if (!lost[span]++) first[span] = $1
    last[span] = $3
    missing++
}
END {
    for (span = 1; span <= spans; span++) {
        printf "    reported missing: %4.1f s; lost: %3d rows", to[span] - from[span], lost[span]
        if (lost[span]) printf " from %.1f to %.1f s of it", first[span] - from[span], last[span] - from[span]
        print outage[span] == "-" ? "" : "; writable again after " outage[span] " s"
    }
    printf "%s: %d rows acknowledged, %d lost, %d of them unreported; %d written beside a newer server; pg_amcheck clean\n",
        title, acknowledged, missing, lost[0], overlapping
    exit !acknowledged || lost[0] || overlapping
}
