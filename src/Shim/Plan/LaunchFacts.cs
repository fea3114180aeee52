using System.Collections.Immutable;
using Orchestrator.Runtime.Cgroups;

namespace Orchestrator.Shim.Plan;

/// <summary>The type of file at a host path, from which the launch plan chooses how to mount or mask it.</summary>
internal enum PathKind
{
    Missing,
    File,
    Directory,
}

/// <summary>Facts about the host and the launching process that plans need. Read once.</summary>
internal sealed record LaunchFacts
{
    public required Version Kernel { get; init; }
    public required CgroupLayout Cgroups { get; init; }

    /// <summary>A bit mask, indexed by capability number.</summary>
    public required ulong Bounding { get; init; }

    public required ulong Permitted { get; init; }

    /// <summary>All capabilities that the kernel knows. A process that enters a user namespace has all of them there.</summary>
    public ulong Known { get; init; } = (1UL << 41) - 1;

    /// <summary>Hard limits, indexed by their setrlimit(2) numbers.</summary>
    public required ImmutableArray<ulong> HardLimits { get; init; }

    public required int OomScoreAdj { get; init; }

    internal bool Has(int capability) => ((Permitted >> capability) & 1) != 0;
}
