using System.Collections.Immutable;

namespace Orchestrator.Runtime.Spec;

/// <summary>An OCI runtime specification (config.json, opencontainers/runtime-spec 1.2), which describes one container.</summary>
public sealed record OciSpec
{
    public string OciVersion { get; init => field = value ?? "1.2.0"; } = "1.2.0";
    public OciProcess Process { get; init => field = value ?? new(); } = new();

    /// <summary>Only <see cref="OciRoot.Readonly"/> is used. The launch request says where the root is.</summary>
    public OciRoot? Root { get; init; }

    public string? Hostname { get; init; }
    public string? Domainname { get; init; }
    public ImmutableArray<OciMount> Mounts { get; init => field = value.IsDefault ? [] : value; } = [];
    public ImmutableDictionary<string, string> Annotations { get; init =>
        field = value ?? ImmutableDictionary<string, string>.Empty; } = ImmutableDictionary<string, string>.Empty;
    public OciHooks? Hooks { get; init; }
    public OciLinux Linux { get; init => field = value ?? new(); } = new();
}

/// <summary>The OCI spec's <c>root</c>: the path of the container's root filesystem, and whether it is read-only.</summary>
public sealed record OciRoot
{
    public string Path { get; init => field = value ?? ""; } = "";
    public bool Readonly { get; init; }
}

/// <summary>
/// One mount. Mounts are made in the order of the list. Options are those of mount(8) (<c>ro</c>, <c>rbind</c>, <c>rprivate</c>,
/// <c>size=64m</c>).
/// </summary>
public sealed record OciMount
{
    public required string Destination { get; init; }
    public string? Source { get; init; }
    public string? Type { get; init; }
    public ImmutableArray<string> Options { get; init => field = value.IsDefault ? [] : value; } = [];
}
