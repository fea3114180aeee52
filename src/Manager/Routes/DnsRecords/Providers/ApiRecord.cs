using System.Net;

namespace Orchestrator.Manager.Routes.DnsRecords.Providers;

/// <summary>A record as a provider's API lists it.</summary>
/// <param name="Text">The value in the provider's spelling.</param>
/// <param name="Ttl">Zero if the record has none of its own.</param>
internal sealed record ApiRecord(DnsRecord Record, string Text, int Ttl)
{
    /// <summary>Null for a new record, and at a provider that knows only sets.</summary>
    internal string? Id { get; init; }

    /// <summary>Cloudflare serves its own addresses in place of this one.</summary>
    internal bool IsProxied { get; init; }

    /// <summary>The value for a provider that takes the syntax of zone files.</summary>
    internal string Quoted => Record.Type == RecordType.Txt && Text is not ['"', ..] ? $"\"{Text}\"" : Text;

    /// <summary>Null for a type that orch does not use.</summary>
    internal static ApiRecord? Read(string? type, string? text, int ttl)
    {
        DnsRecord? record = (type, text) switch
        {
            ("A", _) when IPAddress.TryParse(text, out var address) => new(RecordType.A, address.ToString()),
            ("AAAA", _) when IPAddress.TryParse(text, out var address) => new(RecordType.Aaaa, address.ToString()),
            ("CNAME", not null) => new(RecordType.Cname, text.TrimEnd('.').ToLowerInvariant()),
            ("TXT", not null) => new(RecordType.Txt, text.Trim('"')),
            _ => null,
        };
        return record is null ? null : new(record, text!, ttl);
    }
}

/// <summary>A name in one of the provider's zones.</summary>
internal sealed record ApiName(string ZoneId, string Zone, string Name)
{
    /// <summary>The name without its zone; <c>@</c> for the bare domain.</summary>
    internal string Relative => Name == Zone ? "@" : Name[..^(Zone.Length + 1)];
}

/// <summary>The calls of one provider's API. Each throws a <see cref="DnsException"/> if it fails.</summary>
internal interface IRecordApi
{
    /// <summary>Returns the zone's id; null if the login has no such zone.</summary>
    Task<string?> FindZoneAsync(string zone, CancellationToken stop);

    /// <summary>The name's own records, and not those of a wildcard.</summary>
    Task<List<ApiRecord>> ListAsync(ApiName name, CancellationToken stop);

    /// <summary>Replaces the found records by the wanted ones.</summary>
    Task WriteAsync(ApiName name, RecordSetPlan plan, CancellationToken stop);
}
