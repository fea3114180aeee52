namespace Orchestrator.Manager.Routes.DnsRecords;

/// <summary>The types of records, with their numbers in DNS.</summary>
internal enum RecordType
{
    A = 1,
    Cname = 5,
    Txt = 16,
    Aaaa = 28,
}

/// <summary>One record of a name. Addresses are in their normal form, and names have no final dot.</summary>
internal sealed record DnsRecord(RecordType Type, string Value)
{
    internal string TypeName => Type.ToString().ToUpperInvariant();

    internal static List<DnsRecord> ForAddresses(IEnumerable<string> addresses) =>
        [.. addresses.Select(text => new DnsRecord(text.Contains(':', StringComparison.Ordinal) ? RecordType.Aaaa : RecordType.A, text))];
}

/// <summary>A change of one name's addresses, or of its TXT records. Records that it does not list stay.</summary>
/// <param name="Zone">Null if DNS could not be asked for it.</param>
internal sealed record RecordChange(string? Zone, string Name)
{
    internal IReadOnlyList<DnsRecord> Added { get; init; } = [];

    internal IReadOnlyList<DnsRecord> Removed { get; init; } = [];

    /// <summary>The wanted records that are known to exist.</summary>
    internal IReadOnlyList<DnsRecord> Kept { get; init; } = [];

    internal bool IsText => Added.Concat(Removed).Any(record => record.Type == RecordType.Txt);
}

/// <summary>The API of the operator of some zones.</summary>
internal interface IDnsProvider
{
    /// <summary>A change may be repeated. Its removals do not depend on its additions, unless the name would have no record.</summary>
    /// <exception cref="DnsException">The change has failed, or a part of it.</exception>
    Task ChangeAsync(RecordChange change, CancellationToken stop);
}

/// <summary>A failure of a name server or a provider. Its message is for the operator, and has no credentials.</summary>
internal sealed class DnsException(string message, Exception? cause = null) : Exception(message, cause)
{
    /// <summary>The time for which the provider asks to get no calls.</summary>
    internal TimeSpan? RetryAfter { get; init; }
}
