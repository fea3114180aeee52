using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Worker.Engine.Containers.Cdi;

/// <summary>A file of the Container Device Interface (cncf-tags/container-device-interface, SPEC.md): the devices of one kind.</summary>
internal sealed record CdiSpec
{
    public string CdiVersion { get => field ?? ""; init; } = "";
    public string Kind { get => field ?? ""; init; } = "";
    public IReadOnlyDictionary<string, string>? Annotations { get; init; }
    public IReadOnlyList<CdiDevice> Devices { get; init => field = value ?? []; } = [];

    /// <summary>For every container that gets any of the devices.</summary>
    public CdiEdits ContainerEdits { get => field ?? new(); init; } = new();
}

/// <summary>One device of a <see cref="CdiSpec"/>.</summary>
internal sealed record CdiDevice
{
    public string Name { get => field ?? ""; init; } = "";
    public IReadOnlyDictionary<string, string>? Annotations { get; init; }
    public CdiEdits ContainerEdits { get => field ?? new(); init; } = new();
}

/// <summary>The changes of a container that give it a device.</summary>
internal sealed record CdiEdits
{
    public IReadOnlyList<string> Env { get; init => field = value ?? []; } = [];
    public IReadOnlyList<CdiDeviceNode> DeviceNodes { get; init => field = value ?? []; } = [];
    public IReadOnlyList<CdiMount> Mounts { get; init => field = value ?? []; } = [];
    public IReadOnlyList<CdiHook> Hooks { get; init => field = value ?? []; } = [];
    public IReadOnlyList<uint> AdditionalGids { get; init => field = value ?? []; } = [];
}

/// <summary>A device file of the container. Without a type and numbers, it is a copy of the host's.</summary>
internal sealed record CdiDeviceNode
{
    public string Path { get => field ?? ""; init; } = "";
    public string? HostPath { get; init; }
    public string? Type { get; init; }
    public long Major { get; init; }
    public long Minor { get; init; }
    public uint? FileMode { get; init; }

    /// <summary>Of <c>r</c>, <c>w</c> and <c>m</c>, or <c>none</c>; absent: all.</summary>
    public string? Permissions { get; init; }
    public uint? Uid { get; init; }
    public uint? Gid { get; init; }
}

/// <summary>A mount that a device needs, such as a library of its driver.</summary>
internal sealed record CdiMount
{
    public string HostPath { get => field ?? ""; init; } = "";
    public string ContainerPath { get => field ?? ""; init; } = "";
    public string? Type { get; init; }
    public IReadOnlyList<string> Options { get; init => field = value ?? []; } = [];
}

/// <summary>An OCI hook that a device needs.</summary>
internal sealed record CdiHook
{
    public string HookName { get => field ?? ""; init; } = "";
    public string Path { get => field ?? ""; init; } = "";
    public IReadOnlyList<string> Args { get; init => field = value ?? []; } = [];
    public IReadOnlyList<string>? Env { get; init; }

    /// <summary>In seconds.</summary>
    public int? Timeout { get; init; }
}

/// <summary>Numbers are also read from strings, because the values of a YAML file have no types.</summary>
[JsonTypes(typeof(CdiSpec), typeof(CdiEdits), Options = JsonOptions.CamelCase | JsonOptions.IgnoreCase | JsonOptions.QuotedNumbers)]
internal static partial class CdiJson;
