using System.Collections.Immutable;

namespace Orchestrator.Runtime.Spec;

/// <summary>OCI hooks: programs that run at certain points of a container's lifecycle.</summary>
public sealed record OciHooks
{
    public ImmutableArray<OciHook> Prestart { get; init => field = value.IsDefault ? [] : value; } = [];
    public ImmutableArray<OciHook> CreateRuntime { get; init => field = value.IsDefault ? [] : value; } = [];
    public ImmutableArray<OciHook> CreateContainer { get; init => field = value.IsDefault ? [] : value; } = [];
    public ImmutableArray<OciHook> StartContainer { get; init => field = value.IsDefault ? [] : value; } = [];
    public ImmutableArray<OciHook> Poststart { get; init => field = value.IsDefault ? [] : value; } = [];
    public ImmutableArray<OciHook> Poststop { get; init => field = value.IsDefault ? [] : value; } = [];
}

/// <summary>One OCI hook. It reads the container's state from its stdin.</summary>
public sealed record OciHook
{
    /// <summary>An absolute path.</summary>
    public required string Path { get; init; }

    /// <summary>With the program's own name first.</summary>
    public ImmutableArray<string> Args { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>Absent: the runtime's environment.</summary>
    public ImmutableArray<string>? Env { get; init; }

    /// <summary>Seconds after which the program is killed, and counts as failed.</summary>
    public int? Timeout { get; init; }
}
