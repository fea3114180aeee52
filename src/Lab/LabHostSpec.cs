using System.Collections.Immutable;

namespace Orchestrator.Lab;

/// <summary>Describes a lab host to create.</summary>
public sealed record LabHostSpec
{
    /// <summary>The command line that <c>ps</c> shows for the host's first process.</summary>
    public required string Title { get; init; }

    public required string Hostname { get; init; }

    public required LabRoot Root { get; init; }

    /// <summary>The machine's mounts that the host must not see, the last mounted first.</summary>
    public ImmutableArray<string> Hidden { get; init; } = [];

    /// <summary>The cgroup file systems, at the same mount points as on the machine.</summary>
    public ImmutableArray<CgroupMount> Cgroups { get; init; } = [];

    /// <summary>
    /// The machine's files and directories that the host sees at another path as well. The target must exist, except below /run.
    /// </summary>
    public ImmutableArray<(string Source, string Target)> Binds { get; init; } = [];

    /// <summary>The host's own group in each v1 hierarchy. Its directory is the name of the descriptor of its <c>tasks</c> file.</summary>
    public ImmutableArray<string> Groups { get; init; } = [];

    /// <summary>The group below it in every hierarchy, for processes that are not in a container.</summary>
    public ImmutableArray<string> SystemGroups { get; init; } = [];
}

/// <summary>A mounted cgroup hierarchy.</summary>
/// <param name="Point">The mount point.</param>
/// <param name="Controllers">The controllers of a v1 hierarchy; empty for the v2 hierarchy.</param>
public sealed record CgroupMount(string Point, ImmutableArray<string> Controllers);
