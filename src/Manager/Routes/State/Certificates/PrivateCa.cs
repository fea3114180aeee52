namespace Orchestrator.Manager.Routes.State.Certificates;

/// <summary>The cluster's CA for private host names. It holds a key, so it is not watched.</summary>
internal sealed record PrivateCa
{
    /// <summary>The fingerprint of its first certificate.</summary>
    public required string Id { get; init; }

    /// <summary>PEM.</summary>
    public required string Certificate { get; init; }

    /// <summary>PEM.</summary>
    public required string Key { get; init; }

    public DateTimeOffset NotAfter { get; init; }

    /// <summary>Without its key.</summary>
    public override string ToString() => $"private CA {Id}";
}
