using System.Text.Json.Serialization;

namespace Orchestrator.Shared.Model.Engine;

/// <summary>A managed plugin: a program with a root file system of its own, which the engine runs.</summary>
public sealed record InstalledPlugin
{
    public string Id { get => field ?? ""; init; } = "";
    public string Name { get => field ?? ""; init; } = "";

    /// <summary>Whether the program runs.</summary>
    public bool Enabled { get; init; }

    public PluginSettings Settings { get => field ?? new(); init; } = new();

    /// <summary>The name under which it was pulled.</summary>
    public string PluginReference { get => field ?? ""; init; } = "";

    public PluginConfig Config { get => field ?? new(); init; } = new();
}

/// <summary>The settings that the user can change while the plugin is disabled.</summary>
public sealed record PluginSettings
{
    public IReadOnlyList<PluginMount> Mounts { get; init => field = value ?? []; } = [];
    public IReadOnlyList<string> Env { get; init => field = value ?? []; } = [];
    public IReadOnlyList<string> Args { get; init => field = value ?? []; } = [];
    public IReadOnlyList<PluginDevice> Devices { get; init => field = value ?? []; } = [];
}

/// <summary>A plugin's <c>config.json</c>.</summary>
public sealed record PluginConfig
{
    public string Description { get => field ?? ""; init; } = "";
    public string Documentation { get => field ?? ""; init; } = "";
    public PluginInterface Interface { get => field ?? new(); init; } = new();
    public IReadOnlyList<string> Entrypoint { get; init => field = value ?? []; } = [];
    public string WorkDir { get => field ?? ""; init; } = "";
    public PluginUser User { get => field ?? new(); init; } = new();
    public PluginNetwork Network { get => field ?? new(); init; } = new();
    public PluginLinux Linux { get => field ?? new(); init; } = new();

    /// <summary>A directory in the plugin whose mounts the host sees.</summary>
    public string PropagatedMount { get => field ?? ""; init; } = "";

    public bool IpcHost { get; init; }
    public bool PidHost { get; init; }
    public IReadOnlyList<PluginMount> Mounts { get; init => field = value ?? []; } = [];
    public IReadOnlyList<PluginEnv> Env { get; init => field = value ?? []; } = [];
    public PluginArgs Args { get => field ?? new(); init; } = new();
    [JsonPropertyName("rootfs")] public PluginRoot? Rootfs { get; init; }
}

/// <summary>The part of a plugin's config that names the driver types that it implements and its socket.</summary>
public sealed record PluginInterface
{
    /// <summary>Each as <c>docker.volumedriver/1.0</c>.</summary>
    public IReadOnlyList<string> Types { get; init => field = value ?? []; } = [];

    /// <summary>The name of the socket in <c>/run/docker/plugins</c>.</summary>
    public string Socket { get => field ?? ""; init; } = "";

    public string? ProtocolScheme { get; init; }
}

/// <summary>The user and group ids of a plugin's process, as part of its config.</summary>
public sealed record PluginUser
{
    [JsonPropertyName("UID")] public uint Uid { get; init; }
    [JsonPropertyName("GID")] public uint Gid { get; init; }
}

/// <summary>A plugin's network mode: <c>host</c>; any other type means no network.</summary>
public sealed record PluginNetwork
{
    public string Type { get => field ?? ""; init; } = "";
}

/// <summary>The Linux capabilities and devices that a plugin's config asks for.</summary>
public sealed record PluginLinux
{
    public IReadOnlyList<string> Capabilities { get; init => field = value ?? []; } = [];
    public bool AllowAllDevices { get; init; }
    public IReadOnlyList<PluginDevice> Devices { get; init => field = value ?? []; } = [];
}

/// <summary>A mount of a plugin's container, in the plugin's config or its settings.</summary>
public sealed record PluginMount
{
    public string Name { get => field ?? ""; init; } = "";
    public string Description { get => field ?? ""; init; } = "";
    public IReadOnlyList<string> Settable { get; init => field = value ?? []; } = [];

    /// <summary>Null: the user has to set it.</summary>
    public string? Source { get; init; }

    public string Destination { get => field ?? ""; init; } = "";
    public string Type { get => field ?? ""; init; } = "";
    public IReadOnlyList<string> Options { get; init => field = value ?? []; } = [];
}

/// <summary>A host device that a plugin gets, in the plugin's config or its settings.</summary>
public sealed record PluginDevice
{
    public string Name { get => field ?? ""; init; } = "";
    public string Description { get => field ?? ""; init; } = "";
    public IReadOnlyList<string> Settable { get; init => field = value ?? []; } = [];

    /// <summary>Null: the user has to set it.</summary>
    public string? Path { get; init; }
}

/// <summary>An environment variable that a plugin's config declares, with its default value.</summary>
public sealed record PluginEnv
{
    public string Name { get => field ?? ""; init; } = "";
    public string Description { get => field ?? ""; init; } = "";
    public IReadOnlyList<string> Settable { get; init => field = value ?? []; } = [];

    /// <summary>Null: the plugin does not get the variable.</summary>
    public string? Value { get; init; }
}

/// <summary>The command-line arguments that a plugin's config declares, with their default values.</summary>
public sealed record PluginArgs
{
    public string Name { get => field ?? ""; init; } = "";
    public string Description { get => field ?? ""; init; } = "";
    public IReadOnlyList<string> Settable { get; init => field = value ?? []; } = [];
    public IReadOnlyList<string> Value { get; init => field = value ?? []; } = [];
}

/// <summary>The <c>rootfs</c> of a plugin's config: the diff ids of its layers.</summary>
public sealed record PluginRoot
{
    [JsonPropertyName("type")] public string Type { get => field ?? ""; init; } = "";
    [JsonPropertyName("diff_ids")] public IReadOnlyList<string> DiffIds { get; init => field = value ?? []; } = [];
}

/// <summary>A permission that the user has to grant before a plugin is installed.</summary>
public sealed record PluginPrivilege
{
    public string Name { get => field ?? ""; init; } = "";
    public string Description { get => field ?? ""; init; } = "";
    public IReadOnlyList<string> Value { get; init => field = value ?? []; } = [];
}
