namespace Orchestrator.Manager.Routes.DnsRecords.Providers;

/// <summary>A name's addresses or TXT records, as the provider has them and as they have to be.</summary>
internal sealed record RecordSetPlan(List<ApiRecord> Found, List<ApiRecord> Wanted)
{
    /// <summary>The name has records, and none is the cluster's: somebody has pointed it elsewhere.</summary>
    internal static bool IsForeign(IReadOnlyList<ApiRecord> listed, RecordChange change)
    {
        var found = listed.Select(one => one.Record).Where(record => record.Type != RecordType.Txt).ToList();
        return !change.IsText && found.Count > 0 && !change.Kept.Concat(change.Added).Concat(change.Removed).Any(found.Contains);
    }

    /// <summary>All addresses get the TTL, and a new one is proxied if another one is. TXT records keep the TTL of their set.</summary>
    internal static RecordSetPlan Create(IReadOnlyList<ApiRecord> listed, RecordChange change, int ttl)
    {
        var found = listed.Where(one => one.Record.Type != RecordType.Cname && (one.Record.Type == RecordType.Txt) == change.IsText)
            .ToList();
        var isProxied = found.Exists(one => one.IsProxied);
        var staying = found.FindAll(one => !change.Removed.Contains(one.Record));
        var missing = change.Kept.Concat(change.Added).Distinct().Where(record => !found.Exists(one => one.Record == record));
        var newTtl = change.IsText && found is [var first, ..] ? first.Ttl : ttl;
        return new(found,
        [
            .. staying.Select(one => one.IsProxied || change.IsText ? one : one with { Ttl = ttl }),
            .. missing.Select(record => new ApiRecord(record, record.Value, newTtl) { IsProxied = isProxied }),
        ]);
    }

    /// <summary>The removals alone. Null if there are none, if there is nothing else, or if no record would remain.</summary>
    internal RecordSetPlan? FindRemovals()
    {
        var staying = Found.FindAll(one => Wanted.Exists(other => other.Record == one.Record));
        return staying.Count == 0 || staying.Count == Found.Count || staying.SequenceEqual(Wanted) ? null : new(Found, staying);
    }

    internal bool HasSameValues(List<ApiRecord> records) =>
        records.Select(one => one.Record).ToHashSet().SetEquals(Wanted.Select(one => one.Record));

    /// <summary>For an API that changes sets: the plan of each type that differs. The sets that end come last.</summary>
    internal IEnumerable<RecordSetPlan> ListSets() => Wanted.Concat(Found).Select(one => one.Record.TypeName)
        .Distinct(StringComparer.Ordinal)
        .Select(type => new RecordSetPlan(
            Found.FindAll(one => one.Record.TypeName == type), Wanted.FindAll(one => one.Record.TypeName == type)))
        .Where(set => !set.Found.SequenceEqual(set.Wanted));

    /// <summary>For an API that changes single records. A deletion comes first if another record of its type stays.</summary>
    internal List<RecordCall> ListCalls()
    {
        var deletions = Found.Where(one => !Wanted.Exists(other => other.Id == one.Id))
            .Select(one => new RecordCall(HttpMethod.Delete, one)).ToList();
        var early = deletions.FindAll(call => Wanted.Exists(one => one.Id is not null && one.Record.Type == call.Record.Record.Type));
        return
        [
            .. early,
            .. Wanted.Where(one => one.Id is null).Select(one => new RecordCall(HttpMethod.Post, one)),
            .. deletions.Except(early),
            .. Wanted.Where(one => one.Id is not null && !Found.Contains(one)).Select(one => new RecordCall(HttpMethod.Patch, one)),
        ];
    }
}

/// <summary>A call that creates a record (POST), changes its TTL (PATCH) or deletes it.</summary>
internal sealed record RecordCall(HttpMethod Method, ApiRecord Record)
{
    /// <summary>The end of the call's path, after that of the zone's records.</summary>
    internal string Suffix => Record.Id is { } id ? $"/{Uri.EscapeDataString(id)}" : "";
}
