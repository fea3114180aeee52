using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Runtime.Wire;

/// <summary>The shim's operations that freeze the containers of a volume.</summary>
public static class FreezerOperations
{
    public const string ServiceName = "freezer";

    /// <summary>Takes a <see cref="FreezeRequest"/>, replies once, and lasts until <see cref="Thaw"/> or a disconnect.</summary>
    public const string Freeze = "freeze";

    /// <summary>Takes the same request. Fails if the containers have not been frozen all the time.</summary>
    public const string Thaw = "thaw";

    /// <summary>Takes a <see cref="ContainerLease"/>, and replies with the one that is in force.</summary>
    public const string Lease = "lease";
}

/// <summary>The daemon's request to freeze containers for one instant of their volume.</summary>
public sealed record FreezeRequest(string Id, IReadOnlyList<string> Containers)
{
    public IReadOnlyList<string> Containers { get; init => field = value ?? []; } = Containers ?? [];
}

/// <summary>The shim's reply to a <see cref="FreezeRequest"/>.</summary>
/// <param name="Missing">A container that is being started or removed. Nothing is frozen then.</param>
public sealed record FreezeReply(string? Missing);

/// <summary>The time until which the containers of a volume may run. The shim freezes them then, until the lease is renewed.</summary>
/// <param name="Term">Names the volume's record and epoch. A lease of the same term is never shortened.</param>
/// <param name="Until">A value of CLOCK_BOOTTIME; null: the volume needs no lease.</param>
public sealed record ContainerLease(string Volume, string Term, IReadOnlyList<string> Containers, TimeSpan? Until)
{
    public IReadOnlyList<string> Containers { get; init => field = value ?? []; } = Containers ?? [];
}

[JsonTypes(typeof(FreezeRequest), typeof(FreezeReply), typeof(ContainerLease), typeof(ContainerLease[]))]
public static partial class FreezerJson;
