namespace Orchestrator.Shared.Protocol;

/// <summary>A node's part in the elections for the floating addresses.</summary>
public sealed record FloatingAssignment
{
    /// <summary>Those that the node may hold.</summary>
    public IReadOnlyList<string> Addresses { get; init => field = value ?? []; } = [];

    /// <summary>Those of them that no member holds. A claim ends with its session.</summary>
    public IReadOnlyList<FloatingClaim> Claims { get; init => field = value ?? []; } = [];

    /// <summary>The election for IPv4 uses version 2 of VRRP.</summary>
    public bool UsesVersion2 { get; init; }

    public bool IsSameAs(FloatingAssignment other) => UsesVersion2 == other.UsesVersion2
        && Addresses.SequenceEqual(other.Addresses, StringComparer.Ordinal) && Claims.SequenceEqual(other.Claims);
}

/// <summary>Tells a node to preempt the holder of an address, if no member holds that address after the delay.</summary>
public sealed record FloatingClaim(string Address, TimeSpan After);
