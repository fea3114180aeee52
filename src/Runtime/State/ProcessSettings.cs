using System.Collections.Immutable;
using Orchestrator.Runtime.Seccomp;
using Orchestrator.Runtime.Spec;

namespace Orchestrator.Runtime.State;

/// <summary>
/// The settings of a running container's process that the shim needs later and the kernel does not know. The next shim needs them, too.
/// </summary>
public sealed record ProcessSettings
{
    /// <summary>Whether the container's process has a terminal.</summary>
    public bool Terminal { get; init; }

    public bool OpenStdin { get; init; }
    public bool StdinOnce { get; init; }

    /// <summary>The container's system call filter, which every exec gets, too. Containers with the same filter share the object.</summary>
    public SeccompFilter? Filter { get; init; }

    /// <summary>The id mapping of the container's user namespace; empty: its ids are the host's.</summary>
    public ImmutableArray<OciIdMapping> UserIds { get; init => field = value.IsDefault ? [] : value; } = [];

    public ImmutableArray<OciIdMapping> GroupIds { get; init => field = value.IsDefault ? [] : value; } = [];

    public static ProcessSettings From(LaunchRequest request, SeccompFilter? filter) => new()
    {
        Terminal = request.Spec.Process.Terminal,
        OpenStdin = request.OpenStdin,
        StdinOnce = request.StdinOnce,
        Filter = filter,
        UserIds = request.Spec.Linux.UidMappings,
        GroupIds = request.Spec.Linux.GidMappings,
    };
}
