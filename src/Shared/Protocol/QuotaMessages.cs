namespace Orchestrator.Shared.Protocol;

/// <summary>A deployer's disk quota, as one node needs it.</summary>
/// <param name="OtherBytes">The space that the stacks take on all other nodes.</param>
public sealed record DiskQuota(string User, long Bytes, long OtherBytes)
{
    public IReadOnlyList<QuotaStack> Stacks { get; init => field = value ?? []; } = [];
}

/// <summary>A stack under a disk quota. A container need not have its stack's label, so the node finds it by its service.</summary>
public sealed record QuotaStack(string Name)
{
    public IReadOnlyList<string> Services { get; init => field = value ?? []; } = [];
}

/// <summary>The space that the volumes and writable layers of a stack take on one node.</summary>
public sealed record StackDisk(string Stack, long Bytes)
{
    /// <summary>The services with a container that the node has paused for a disk quota.</summary>
    public IReadOnlyList<string> Paused { get; init => field = value ?? []; } = [];
}
