using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Manager.Routes.State;

/// <summary>The A and AAAA records of a route's host name, as far as the cluster knows them. Lists are sorted.</summary>
internal sealed record AddressRecords
{
    public string Host { get => field ?? ""; init; } = "";

    public RecordOwner Owner { get; init; }

    /// <summary>The addresses that the provider has confirmed. For a name that is not the cluster's, those that are nodes'.</summary>
    public IReadOnlyList<string> Served { get; init => field = value ?? []; } = [];

    /// <summary>The addresses that may have a record. They are stored before the provider is called, so no leader forgets one.</summary>
    public IReadOnlyList<string> Pending { get; init => field = value ?? []; } = [];

    public DateTimeOffset? ChangedAt { get; init; }

    /// <summary>The time until which clients may have cached the former addresses.</summary>
    public DateTimeOffset? CachedUntil { get; init; }

    /// <summary>The last step's failure.</summary>
    public string? Error { get; init; }

    /// <summary>
    /// The difference that the last look at the zone's servers has found. Some providers confirm a change that fails. For a name that
    /// leads elsewhere, it says where; an alias of another route's name has none.
    /// </summary>
    public string? Mismatch { get; init; }

    /// <summary>The internet can ask the name's zone, so it gets a private address only from a node's label.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsPublicZone { get; init; }

    /// <summary>The name is new, and some of its zone's servers have no address for it yet.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsUnresolved { get; init; }

    [JsonIgnore] public string? Problem => Error ?? Mismatch;

    internal bool HasSameContent(AddressRecords other) => this with { Served = other.Served, Pending = other.Pending } == other
        && Served.SequenceEqual(other.Served, StringComparer.Ordinal) && Pending.SequenceEqual(other.Pending, StringComparer.Ordinal);
}

/// <summary>The one who keeps a name's addresses.</summary>
[JsonNames]
internal enum RecordOwner
{
    /// <summary>DNS could not be asked yet.</summary>
    [JsonStringEnumMemberName("unknown")] Unknown,

    [JsonStringEnumMemberName("cluster")] Cluster,

    /// <summary>The name has records that somebody else has made, and all are of nodes.</summary>
    [JsonStringEnumMemberName("adoptable")] Adoptable,

    /// <summary>The name is an alias, or leads to other addresses, as to those of a CDN.</summary>
    [JsonStringEnumMemberName("other")] Other,
}
